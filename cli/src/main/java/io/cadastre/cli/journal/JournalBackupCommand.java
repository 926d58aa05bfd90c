package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClientFactory;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "backup",
    description = {
      "Back up a consistent snapshot of the running cluster's namespace. A follower"
          + " writes the backup, and the other masters confirm it by computing the state"
          + " hash at the same index.",
      "With --dir, back up a stopped master instead.",
      "Each backup is a full backup, but data that an earlier backup has stored is"
          + " not written again.",
      "The exit code is 7 if the backup is complete but no majority has confirmed it."
    })
final class JournalBackupCommand extends CliCommand {
  @Option(
      names = "--dir",
      paramLabel = "STORAGE",
      description = "Storage directory of a stopped master to back up.")
  private Path dir;

  @Option(
      names = "--master",
      paramLabel = "NAME",
      description = "The running master that writes the backup. Default: a follower.")
  private String master;

  @Option(
      names = "--init",
      description =
          "Start a new repository at the configured location, if that is empty or holds another"
              + " repository than before. Scheduled backups and the log archive continue there.")
  private boolean init;

  @Parameters(
      arity = "0..1",
      paramLabel = "REPOSITORY",
      description =
          "Backup repository for one or more clusters: a store URI, or a directory on the"
              + " host of the master that writes the backup (created if its parent exists)."
              + " Default: cadastre.master.backup.repository in the configuration file, or else of"
              + " the leader.")
  private String repository;

  @Mixin private RepositoryPlace place;

  @Override
  protected ExitCodes run() throws InterruptedException {
    if (dir == null) {
      var address = new ClusterLocator(context().options(), context().environment()).locate();
      try (MetadataClient client = ClientFactory.open(context(), address)) {
        OnlineBackup.Result result =
            new OnlineBackup(
                    client.admin(),
                    ClientFactory.timeout(context(), address),
                    output()::progressAnywhere)
                .run(place.of(context(), repository, client.admin()), master, init);
        JournalRestoreCommand.print(output(), json(), result.report());
        return result.confirmed() ? ExitCodes.OK : ExitCodes.PARTIAL;
      }
    }
    if (init) {
      throw CliFailure.usage("--init and --dir cannot be combined: --init needs a running cluster");
    }
    if (master != null) {
      throw CliFailure.usage(
          "--master and --dir cannot be combined: --master names a running master, and"
              + " --dir the storage of a stopped one");
    }
    BackupTools.Report report =
        context()
            .journalTools()
            .backups()
            .backup(
                dir.toAbsolutePath().normalize(),
                place.of(context(), repository),
                output()::progressAnywhere);
    JournalRestoreCommand.print(output(), json(), report);
    return ExitCodes.OK;
  }
}
