package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "backups",
    description = {
      "List backups, oldest first.",
      "SIZE is the total size of a backup, and NEW the part that no earlier backup"
          + " shares. BROKEN means that files are missing or damaged; `journal restore"
          + " --verify-only` reads all of them. UNREADABLE means that the request for the"
          + " manifest failed.",
      "The list ends with the recovery windows for a point-in-time restore (`journal"
          + " restore --to-time`).",
      "Exit code: 0 if all backups appear restorable, 5 if one is unreadable, 8 if"
          + " one is broken."
    })
final class JournalBackupsCommand extends CliCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "REPOSITORY",
      description =
          "Backup repository: a directory or a store URI. Default:"
              + " cadastre.master.backup.repository in the configuration file.")
  private String repository;

  @Mixin private RepositoryView place;

  @Override
  protected ExitCodes run() {
    BackupTools tools = context().journalTools().backups();
    BackupTools.Place from = place.existing(context(), repository);
    List<BackupTools.Listed> backups = tools.list(from);
    backups.forEach(backup -> tools.futureDate(backup.cells().get(0)).ifPresent(output()::warn));
    if (json()) {
      backups.forEach(backup -> output().json(backup.json()));
    } else {
      Table table = new Table(BackupTools.COLUMNS.toArray(String[]::new));
      backups.forEach(backup -> table.row(backup.cells().toArray()));
      table.lines().forEach(output()::line);
      if (backups.stream().noneMatch(BackupTools.Listed::unreadable)) {
        tools.recoveryWindows(from).forEach(output()::line);
      }
    }
    List<BackupTools.Listed> broken =
        backups.stream().filter(backup -> !backup.problem().isEmpty()).toList();
    if (!json()) {
      broken.forEach(
          backup -> output().line("PROBLEM: " + backup.cells().get(0) + ": " + backup.problem()));
    }
    if (broken.isEmpty()) {
      return ExitCodes.OK;
    }
    return broken.stream().allMatch(BackupTools.Listed::unreadable)
        ? ExitCodes.UNAVAILABLE
        : ExitCodes.INTERNAL;
  }
}
