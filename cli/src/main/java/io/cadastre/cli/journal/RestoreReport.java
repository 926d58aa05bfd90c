package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.base.PastSubtree;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.RestoreOutcome;
import io.cadastre.core.api.proto.RestoreState;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The output of a subtree restore. Each JSON object has a `type`; the last is the summary. */
final class RestoreReport {
  private static final long PROGRESS_PERIOD_NANOS = 200_000_000L;
  private static final long COUNTING_STEP = 100_000;

  private final Output output;
  private final boolean json;
  private final PastSubtree past;
  private final SubtreeOptions options;
  private final ListingFormat listing;
  private RestoreState start;
  private long startNanos;
  private long shownNanos;

  RestoreReport(CliContext context, PastSubtree past, SubtreeOptions options) {
    this.output = context.output();
    this.json = context.json();
    this.past = past;
    this.options = options;
    this.listing = new ListingFormat(false, context.environment().zone(), output::name);
  }

  String point() {
    return "state index "
        + SizeText.count(past.source().getStateIndex())
        + " ("
        + Json.utc(past.millis())
        + ")";
  }

  private static String below(NamespacePath top, String relative) {
    return top.isRoot() && !relative.isEmpty() ? relative : top + relative;
  }

  void list(List<PastSubtree.Entry> entries) {
    output.clearProgress();
    List<ListingFormat.Entry> page =
        entries.stream()
            .map(
                one -> new ListingFormat.Entry(one.status().get(), below(options.path, one.path())))
            .toList();
    if (json) {
      page.forEach(entry -> output.json(StatusJson.of(entry.status(), entry.path())));
    } else {
      listing.page(page, output::line);
    }
  }

  void dryRun(SubtreeSummary summary) {
    if (json) {
      output.json(summary(summary).put("dryRun", true));
    } else {
      output.flush();
      describe(summary);
    }
  }

  void counting(long entries) {
    if (entries % COUNTING_STEP == 0) {
      output.progressAnywhere("counting: " + SizeText.count(entries) + " entries");
    }
  }

  private void describe(SubtreeSummary summary) {
    past.origin().lines().forEach(output::note);
    note("At " + point() + ", " + options.path + " had " + summary + ".");
    summary
        .mounts()
        .forEach((path, mount) ->
            note("  mount " + below(options.path, path) + " " + mount.getStoreUri()));
  }

  void preview(SubtreeSummary summary, Optional<LoadTask> unfinished) {
    describe(summary);
    note(
        "It is restored as "
            + options.into
            + ", including entries that were deleted or renamed on purpose since then. Existing"
            + " entries are not changed, unless a sync has loaded them again and nobody has changed"
            + " them since.");
    if (summary.hasStores()) {
      note(
          "No store is changed. Mounts come back inactive. "
              + (options.skipStoreCheck
                  ? "The stores of inactive mounts are not checked."
                  : "Files that their store no longer has are reported and not restored."));
    }
    unfinished.ifPresent(task ->
        note(
            "This resumes task "
                + task.getTaskId()
                + ", which has processed "
                + SubtreeSummary.counted(task.getRestore().getPosition(), "entry", "entries")
                + "."));
  }

  void started(LoadTask task, String resumeCommand) {
    start = task.getRestore();
    startNanos = System.nanoTime();
    shownNanos = startNanos;
    if (json) {
      output.json(
          Json.object()
              .put("type", "started")
              .put("taskId", task.getTaskId())
              .put("position", start.getPosition())
              .put("entries", start.getSource().getEntries())
              .put("resumeCommand", resumeCommand));
      output.flush();
    } else {
      note("Restoring as task " + task.getTaskId() + ". If it is interrupted, resume it with:");
      note("  " + resumeCommand);
    }
  }

  /** Names each entry that is not as it was, and shows the progress. */
  void processed(List<PastSubtree.Entry> entries, List<RestoreOutcome> outcomes, long position) {
    for (int i = 0; i < entries.size(); i++) {
      RestoreOutcome outcome = outcomes.get(i);
      if (outcome == RestoreOutcome.RESTORED
          || outcome == RestoreOutcome.KEPT
          || outcome == RestoreOutcome.UNCHECKED) {
        continue;
      }
      String path = destination(entries.get(i));
      output.clearProgress();
      if (json) {
        output.json(
            Json.object().put("type", "entry").put("path", path).put("outcome", outcome.name()));
      } else {
        String reason = outcome.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        output.line(reason + ": " + output.name(path));
      }
    }
    output.flush();
    progress(position);
  }

  String destination(PastSubtree.Entry entry) {
    return below(options.into, entry.path());
  }

  /** Warns if an existing directory has another owner, group or mode than the backup. */
  void keptDirectory(PastSubtree.Entry entry, FileStatus existing) {
    String before = ownership(entry.status().get());
    String now = ownership(existing);
    if (!now.equals(before)) {
      warn(destination(entry) + " keeps " + now + "; the backup has " + before);
    }
  }

  void notCompared(PastSubtree.Entry entry, String reason) {
    warn("cannot compare " + destination(entry) + " with the backup: " + reason);
  }

  private static String ownership(FileStatus status) {
    return String.format(
        Locale.ROOT, "%s:%s %04o", status.getOwner(), status.getGroup(), status.getMode());
  }

  private void warn(String text) {
    output.warnEachTime(ListingFormat.printable(text));
  }

  private void progress(long position) {
    long now = System.nanoTime();
    long all = start.getSource().getEntries();
    if (now - shownNanos < PROGRESS_PERIOD_NANOS || position == all) {
      return;
    }
    shownNanos = now;
    double rate = (position - start.getPosition()) * 1e9 / (now - startNanos);
    output.progressAnywhere(
        "restoring: "
            + SizeText.count(position)
            + " of "
            + SizeText.count(all)
            + " entries, "
            + SizeText.count((long) rate)
            + " per second, about "
            + SizeText.count((long) Math.ceil((all - position) / rate))
            + " s left");
  }

  /** The counts include the attempts before a resume. */
  void result(LoadTask task, SubtreeSummary summary, List<MountEntry> liveMounts) {
    output.clearProgress();
    LoadMetadataProgress counts = task.getProgress();
    List<String> activations = activations(summary, liveMounts);
    if (json) {
      output.json(
          summary(summary)
              .put("into", options.into)
              .put("taskId", task.getTaskId())
              .put("restored", counts.getCreated())
              .put("changedInStore", counts.getUpdated())
              .put("unchecked", counts.getNotCompared())
              .put("kept", counts.getUnchanged())
              .put("missingInStore", counts.getSkipped())
              .put("notRestored", counts.getFailed())
              .put("activateCommands", activations));
      return;
    }
    output.line(
        "Restored "
            + SizeText.count(counts.getCreated())
            + " of "
            + SubtreeSummary.counted(summary.entries(), "entry", "entries")
            + " into "
            + output.name(options.into.toString())
            + ", from "
            + point()
            + ".");
    count(counts.getUnchanged(), "Already there, and left unchanged");
    count(counts.getUpdated(), "Added, but the store has different contents now");
    count(counts.getNotCompared(), "Added without a check; the store may no longer have them");
    count(counts.getSkipped(), "Not restored, because the store no longer has them");
    count(counts.getFailed(), "Not restored, for the other reasons listed");
    if (!activations.isEmpty()) {
      output.line("To activate the restored mounts, run:");
      activations.forEach(command -> output.line("  " + command));
    }
  }

  private void count(long count, String meaning) {
    if (count > 0) {
      output.line(meaning + ": " + SizeText.count(count));
    }
  }

  private List<String> activations(SubtreeSummary summary, List<MountEntry> liveMounts) {
    Map<String, MountEntry> live = new HashMap<>();
    liveMounts.forEach(mount -> live.put(mount.getPath(), mount));
    List<String> commands = new ArrayList<>();
    summary
        .mounts()
        .forEach((relative, before) -> {
          MountEntry mount = live.get(below(options.into, relative));
          if (mount != null
              && mount.getStoreUri().equals(before.getStoreUri())
              && mount.getCondition().startsWith("INACTIVE")) {
            // Another cluster may still write to the store.
            boolean writable = before.getWritable() && !options.otherCluster;
            commands.add(
                "cadastre fs update-mount --activate "
                    + (writable ? "--writable " : "")
                    + ShellWords.quote(mount.getPath()));
          }
        });
    return commands;
  }

  private Json summary(SubtreeSummary summary) {
    return summary
        .addTo(Json.object().put("type", "summary").put("path", options.path))
        .put("mounts", summary.mounts().size())
        .put("backup", past.origin().json());
  }

  /** Says where the rebuilt state remains. */
  void kept(Path directory) {
    if (!json) {
      note(
          "A copy of the namespace stays in "
              + directory
              + " for the next run; you may delete it.");
    }
  }

  private void note(String text) {
    output.note(ListingFormat.printable(text));
  }
}
