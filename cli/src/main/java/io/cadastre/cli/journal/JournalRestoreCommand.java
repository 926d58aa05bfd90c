package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.base.PastSubtree;
import io.cadastre.cli.format.TimeText;
import java.util.UUID;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    description = {
      "Restore a master's storage from a backup, as a clone of the cluster or, with"
          + " --take-over, as its replacement. Moves existing storage aside, after"
          + " confirmation.",
      "A clone sends no requests to its stores until you run `fs update-mount" + " --activate`.",
      "Prints the command to run on the other masters.",
      "With --path and --into, restore one subtree into the running cluster instead, to undo a"
          + " delete or an unmount. Requires a superuser, never changes users' later work or a"
          + " store, and can be resumed. Lists the entries that it could not restore, and then"
          + " exits with 7."
    })
final class JournalRestoreCommand extends CliCommand {
  /** The moment, if it is not that of the backup. */
  private static final class Point {
    @Option(
        names = "--to-time",
        paramLabel = "TIME",
        description =
            "Point-in-time restore: replay the archived log after the backup up to this"
                + " time. A date with an optional time, such as 2026-12-17T14:30Z, or how long"
                + " ago, such as 10m.")
    private String time;

    @Option(
        names = "--to-index",
        paramLabel = "N",
        description = "Replay the archived log up to and including this state index.")
    private String index;

    @Option(
        names = "--before-index",
        paramLabel = "N",
        description =
            "Replay the archived log up to but excluding this state index, as shown by"
                + " `journal history` or the audit log. All operations that share the index are"
                + " left out.")
    private String beforeIndex;

    @Option(names = "--to-end", description = "Replay the whole archived log.")
    private boolean end;
  }

  /** How far to go. */
  private static final class Extent {
    @Option(
        names = "--verify-only",
        description =
            "Read and verify the whole backup without restoring it. Needs no storage"
                + " directory and no disk space.")
    private boolean verifyOnly;

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;
  }

  @Option(
      names = "--from",
      paramLabel = "REPOSITORY",
      description =
          "Backup repository (a directory or a store URI), or one cluster's folder in it."
              + " Default: cadastre.master.backup.repository in the configuration file.")
  private String repository;

  @Mixin private RepositoryView place;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      defaultValue = "",
      showDefaultValue = Visibility.NEVER,
      description =
          "Backup to restore, as listed by `journal backups`. Default: the newest, or the"
              + " one nearest to the restore point.")
  private String backup;

  @Mixin private StorageOption storage;

  @Mixin private NameOption name;

  @Option(
      names = {"--cluster-id", "--group-id"},
      paramLabel = "UUID",
      description =
          "Id of the clone, or of the Raft group that takes over, as printed by the first"
              + " master's restore. Default: a new id.")
  private UUID groupId;

  @Option(
      names = "--take-over",
      description =
          "Replace the original cluster, which must be permanently gone. Keeps its id,"
              + " its active mounts and its peer clusters. Implies --to-end, unless you choose a"
              + " backup or another restore point.")
  private boolean takeOver;

  @Mixin private SubtreeOptions subtree;

  @ArgGroup private Point point = new Point();

  @ArgGroup private Extent extent = new Extent();

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run() throws InterruptedException {
    BackupTools tools = context().journalTools().backups();
    boolean isSubtree = subtree.isChosen(spec().commandLine().getParseResult(), extent.dryRun);
    BackupTools.Place from = place.existing(context(), repository);
    if (isSubtree) {
      try (PastSubtree past =
          tools.subtree(from, moment(), subtree.path, output()::progressAnywhere)) {
        SubtreeRestore restore = new SubtreeRestore(context(), subtree, from, past);
        return extent.dryRun ? restore.list() : restore.run(yes);
      }
    }
    if (extent.verifyOnly) {
      print(tools.verify(from, moment(), output()::progressAnywhere));
      return ExitCodes.OK;
    }
    BackupTools.Restore restore =
        tools.restore(
            from,
            moment(),
            new BackupTools.Target(
                storage.path(context()),
                name.of(context()),
                groupId,
                takeOver,
                new ClusterLocator(context().options(), context().environment()).repeatedOptions()),
            output()::progressAnywhere);
    return StorageWork.carryOut(context(), restore, extent.dryRun, yes, "Restore it?");
  }

  private BackupTools.Moment moment() {
    Long millis =
        point.time == null
            ? null
            : TimeText.parseSince(
                point.time,
                "--to-time",
                System.currentTimeMillis(),
                context().environment().zone());
    if (millis != null && !json()) {
      output().note("--to-time is " + TimeText.full(millis, context().environment().zone()));
    }
    boolean unchosen = backup.isEmpty() && index() == null && millis == null;
    return new BackupTools.Moment(backup, index(), millis, point.end || (takeOver && unchosen));
  }

  private Long index() {
    if (point.beforeIndex != null) {
      return stateIndex("--before-index", point.beforeIndex, 1) - 1;
    }
    return point.index == null ? null : stateIndex("--to-index", point.index, 0);
  }

  private static long stateIndex(String option, String text, long min) {
    // Output groups the digits.
    String digits = text.replace(",", "");
    if (!digits.matches("\\+?[0-9]{1,18}") || Long.parseLong(digits) < min) {
      throw CliFailure.usage(
          option + ": got '" + text + "'; expected a state index of at least " + min);
    }
    return Long.parseLong(digits);
  }

  private void print(BackupTools.Report report) {
    print(output(), json(), report);
  }

  static void print(Output output, boolean json, BackupTools.Report report) {
    output.clearProgress();
    if (json) {
      output.json(report.json());
    } else {
      report.lines().forEach(output::line);
    }
  }
}
