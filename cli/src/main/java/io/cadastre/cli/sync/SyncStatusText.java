package io.cadastre.cli.sync;

import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.api.proto.SyncSchedule;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.json.LoadEstimate;
import io.cadastre.core.json.LoadJson;
import io.cadastre.core.json.RunningChangeJson;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;

/** How `sync-status` shows loads, schedules, and mounts whose deletes are held back. */
final class SyncStatusText {
  private final Output output;
  private final boolean json;
  private final ZoneId zone;

  SyncStatusText(Output output, boolean json, ZoneId zone) {
    this.output = output;
    this.json = json;
    this.zone = zone;
  }

  /** Everything, in sections; one object a line as JSON. */
  void overview(TaskList list) {
    if (json) {
      list.getTasksList().forEach(task -> output.json(LoadJson.of(task)));
      list.getChangesList().forEach(change -> output.json(RunningChangeJson.of(change)));
      list.getGuardedList().forEach(mount -> output.json(LoadJson.suspect(mount)));
      list.getSchedulesList().forEach(schedule -> output.json(LoadJson.of(schedule)));
      return;
    }
    List<LoadTask> open =
        list.getTasksList().stream().filter(t -> t.getEndedMillis() == 0).toList();
    List<LoadTask> ended =
        list.getTasksList().stream().filter(t -> t.getEndedMillis() != 0).toList();
    loads("Running and queued loads:", open);
    changes(list.getChangesList());
    mounts("Mounts that need attention:", list.getGuardedList());
    if (list.getSchedulesCount() > 0) {
      output.line("Schedules:");
      Table table = new Table("PATH", "EVERY", "COMPARED", "NEXT", "RESULT", "SET BY");
      list.getSchedulesList().forEach(schedule -> row(table, schedule));
      table.lines().forEach(line -> output.line("  " + line));
    }
    loads("Finished loads:", ended);
    if (list.getTasksCount()
            + list.getGuardedCount()
            + list.getSchedulesCount()
            + list.getChangesCount()
        == 0) {
      output.line("No loads, schedules or mounts that need attention.");
    }
  }

  private void mounts(String title, List<MountEntry> mounts) {
    if (!mounts.isEmpty()) {
      output.line(title);
    }
    for (MountEntry mount : mounts) {
      output.line("  " + ListingFormat.field(mount.getPath() + "  " + mount.getCondition()));
    }
  }

  private void changes(List<RunningChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    output.line("Running renames and deletes:");
    Table table = new Table("CHANGE", "PATH", "DESTINATION", "BY", "BEGAN", "PROGRESS");
    for (RunningChange change : changes) {
      String by = change.getCancelledBy();
      table.row(
          change.getDestination().isEmpty() ? "delete" : "rename",
          change.getPath(),
          change.getDestination(),
          change.getUser(),
          TimeText.minute(change.getStartMillis(), zone),
          change.getProgress() + (by.isEmpty() ? "" : "; canceled by " + by));
    }
    table.lines().forEach(line -> output.line("  " + line));
  }

  private void loads(String title, List<LoadTask> loads) {
    if (loads.isEmpty()) {
      return;
    }
    output.line(title);
    Table table =
        new Table(
            "ID",
            "STATE",
            "PATH",
            "OPTIONS",
            "BY",
            "BEGAN",
            "DIRECTORIES",
            "FILES",
            "FAILED",
            "PROGRESS");
    for (LoadTask load : loads) {
      LoadMetadataProgress progress = load.getProgress();
      table.row(
          load.getTaskId() == 0 ? "" : load.getTaskId(),
          load.getState(),
          load.getPath(),
          options(load),
          by(load),
          TimeText.minute(load.getStartMillis(), zone),
          directories(progress),
          SizeText.count(progress.getFiles()),
          SizeText.count(progress.getFailed()),
          estimate(progress));
    }
    table.lines().forEach(line -> output.line("  " + line));
  }

  private static String estimate(LoadMetadataProgress progress) {
    if (!progress.getRetryReason().isEmpty()) {
      return "retrying";
    }
    return LoadEstimate.of(progress)
        .map(estimate ->
            estimate.percent()
                + "%"
                + estimate
                    .remainingMillis()
                    .map(millis -> ", " + TimeText.elapsed(millis) + " left")
                    .orElse(""))
        .orElse("");
  }

  private static String directories(LoadMetadataProgress progress) {
    String done = SizeText.count(progress.getDirectories());
    return progress.getExpectedDirectories() > progress.getDirectories()
        ? done + " of " + SizeText.count(progress.getExpectedDirectories())
        : done;
  }

  private static String options(LoadTask load) {
    if (load.hasRestore()) {
      return "restore --to-index " + load.getRestore().getSource().getStateIndex();
    }
    return load.getRecursive() ? "-R" : "";
  }

  private static String by(LoadTask load) {
    return load.getOrigin().equals("SCHEDULE") ? "schedule" : load.getUser();
  }

  private void row(Table table, SyncSchedule schedule) {
    table.row(
        schedule.getPath(),
        TimeText.elapsed(schedule.getIntervalMillis()),
        schedule.getComparedMillis() == 0
            ? "never"
            : TimeText.minute(schedule.getComparedMillis(), zone),
        schedule.getNextMillis() == 0 ? "now" : TimeText.minute(schedule.getNextMillis(), zone),
        schedule.getLastResult(),
        schedule.getOrigin());
  }

  /** One load: its figures on standard output, its failures on standard error. */
  void details(LoadTask task) {
    if (json) {
      output.json(LoadJson.of(task));
      return;
    }
    LoadMetadataProgress progress = task.getProgress();
    line("load", task.getTaskId());
    line("state", state(task));
    line("path", task.getPath());
    line("options", options(task));
    line("by", by(task));
    line("asked", TimeText.full(task.getStartMillis(), zone));
    if (task.getEndedMillis() != 0) {
      line("ended", TimeText.full(task.getEndedMillis(), zone));
    }
    line("progress", LoadMetadataText.progressLine(progress));
    line("did", LoadMetadataText.changes(progress, false));
    line("", LoadMetadataText.requests(progress));
    if (task.hasError()) {
      line("error", task.getError().getMessage() + " (" + task.getError().getCode() + ")");
    }
    if (!progress.getCondition().isEmpty()) {
      output.note(ListingFormat.printable(progress.getCondition()));
    }
    LoadMetadataText.failures(output, progress);
  }

  private static String state(LoadTask task) {
    String by = task.getCancelledBy();
    if (by.isEmpty()) {
      return task.getState();
    }
    return task.getEndedMillis() == 0
        ? task.getState() + ", being stopped by " + by
        : task.getState() + " by " + by;
  }

  private void line(String name, Object value) {
    if (!value.toString().isEmpty()) {
      String shown = ListingFormat.field(value.toString());
      output.line(String.format(Locale.ROOT, "%-9s %s", name.isEmpty() ? "" : name + ":", shown));
    }
  }
}
