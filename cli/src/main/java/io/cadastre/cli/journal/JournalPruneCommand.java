package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.config.DurationType;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "prune",
    description = {
      "Delete old backups and the data that no other backup needs, after" + " confirmation.",
      "The newest three intact backups of each cluster are always kept."
    })
final class JournalPruneCommand extends CliCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "REPOSITORY",
      description =
          "Backup repository: a directory or a store URI. Default:"
              + " cadastre.master.backup.repository in the configuration file.")
  private String repository;

  @Mixin private RepositoryPlace place;

  @Option(
      names = "--keep",
      paramLabel = "TIME",
      defaultValue = "7d",
      description = "Retention period, such as 7d.")
  private String keep;

  @Option(names = "--dry-run", description = "Show what would be deleted, and delete nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run() {
    Duration age = DurationType.readRetention(keep, "--keep");
    BackupTools.Prune prune =
        context().journalTools().backups().prune(place.existing(context(), repository), age);
    BackupTools.Report preview = prune.preview();
    if (!dryRun && !preview.lines().isEmpty()) {
      if (!yes) {
        preview.lines().forEach(output()::note);
      }
      Confirmation.require(context().environment(), yes, "Delete this?");
      prune.run(output()::progressAnywhere);
    }
    if (!json() && preview.lines().isEmpty()) {
      output().line("Nothing is old enough to delete.");
    }
    JournalRestoreCommand.print(output(), json(), preview);
    if (!json()) {
      prune.spared().ifPresent(output()::line);
    }
    return ExitCodes.OK;
  }
}
