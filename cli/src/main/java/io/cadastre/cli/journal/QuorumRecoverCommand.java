package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ConfigKeys;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "recover",
    description = {
      "Recover a cluster from one stopped master after a majority is permanently" + " lost.",
      "Shows what the storage holds and what will be lost, then asks for"
          + " confirmation. Do not use it while a majority can still be brought back.",
      "Also recovers a cluster whose members all exist but cannot run, because their"
          + " inode stores are damaged or they halt at the same log entry."
    })
public final class QuorumRecoverCommand extends CliCommand {
  @Mixin private StorageOption storage;

  @Option(
      names = "--from",
      paramLabel = "REPOSITORY",
      description =
          "Take the inode store, and the log entries that this master lacks, from this"
              + " backup repository: a directory or a store URI.")
  private String repository;

  @Mixin private RepositoryView place;

  @Option(
      names = "--skip-entry",
      paramLabel = "INDEX",
      defaultValue = "-1",
      showDefaultValue = Visibility.NEVER,
      description =
          "Skip the log entry at which every master halts. The halt message gives its"
              + " Raft index. The entry is shown before anything changes.")
  private long skip;

  @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run() throws InterruptedException {
    // With --dir, the configuration file may be a client's or another master's.
    BackupTools.Restore recovery =
        context()
            .journalTools()
            .recovery(
                storage.path(context()),
                repository == null ? null : place.existing(context(), repository),
                skip,
                storage.isConfigured() ? configuredMembers() : Optional.empty(),
                output()::progressAnywhere);
    return StorageWork.carryOut(context(), recovery, dryRun, yes, "Recover it?");
  }

  private Optional<ClusterMembers> configuredMembers() {
    return StorageOption.configuration(context())
        .filter(configuration -> configuration.isSet(ConfigKeys.CLUSTER_MEMBERS))
        .map(configuration -> configuration.get(ConfigKeys.CLUSTER_MEMBERS));
  }
}
