package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.path.NamespacePath;
import java.time.ZoneId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "history",
    description = {
      "Show when, at which state index and by whom a path was created, changed, renamed or"
          + " deleted. Reads the backups and the archived log; the cluster need not run.",
      "Ends with the time up to which the log is archived and, if the path was deleted, with the"
          + " command that restores it.",
      "Exit code: 0 on success, 1 if the path did not exist in the period, 7 if the archive has"
          + " a gap in the period."
    })
final class JournalHistoryCommand extends CliCommand {
  @Parameters(paramLabel = "PATH", description = "Path in the namespace; it need not exist now.")
  private NamespacePath path;

  @Option(
      names = "--from",
      paramLabel = "REPOSITORY",
      description =
          "Backup repository (a directory or a store URI), or one cluster's folder in it."
              + " Default: cadastre.master.backup.repository in the configuration file.")
  private String repository;

  @Mixin private RepositoryView place;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Start at this time, such as 2h or 2026-12-17T14:30Z; less of the log is read."
              + " Default: the oldest backup.")
  private String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "End at this time. Default: the end of the archived log.")
  private String until;

  @Option(
      names = "--children",
      description = "Also show the direct entries of the directory that were deleted or renamed.")
  private boolean children;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      defaultValue = "",
      showDefaultValue = Visibility.NEVER,
      description = "Read only this backup and the log after it.")
  private String backup;

  @Override
  protected ExitCodes run() {
    long now = System.currentTimeMillis();
    long sinceMillis = since == null ? Long.MIN_VALUE : time(since, "--since", now);
    long untilMillis = until == null ? Long.MAX_VALUE : time(until, "--until", now);
    if (sinceMillis > Math.min(untilMillis, now)) {
      throw CliFailure.usage(
          "--since: got '"
              + since
              + "'; expected a time "
              + (sinceMillis > now ? "in the past" : "before --until '" + until + "'"));
    }
    BackupTools.History history =
        new BackupTools.History(
            path,
            children,
            backup,
            sinceMillis,
            untilMillis,
            new ClusterLocator(context().options(), context().environment()).repeatedOptions());
    return context()
        .journalTools()
        .backups()
        .history(
            place.existing(context(), repository),
            history,
            this::print,
            output()::progressAnywhere);
  }

  private long time(String text, String option, long nowMillis) {
    ZoneId zone = context().environment().zone();
    long millis = TimeText.parseSince(text, option, nowMillis, zone);
    if (!json()) {
      output().note(option + " is " + TimeText.full(millis, zone));
    }
    return millis;
  }

  private void print(BackupTools.Report report) {
    JournalRestoreCommand.print(output(), json(), report);
    output().flush();
  }
}
