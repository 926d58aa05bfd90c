package io.cadastre.cli.tools;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.BackupTools.Report;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PathPatterns;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.tools.PathEvent;
import io.cadastre.journal.tools.PathEvent.Cause;
import io.cadastre.journal.tools.PathEvent.Change;
import io.cadastre.journal.tools.PathEvent.Kind;
import io.cadastre.journal.tools.PathHistory;
import io.cadastre.journal.tools.PathHistory.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The output of `journal history`. Indexes have no digit groups and times are UTC, so that both can
 * be searched for in the audit log. Used by one thread, once.
 */
final class HistoryReports implements PathHistory.Listener {
  /** Fixed widths, because lines are printed before later ones are known. */
  private static final String ROW = "%-24s  %-10s  %-11s  %-10s  %s";

  private final BackupTools.Place place;
  private final BackupTools.History history;
  private final NamespacePath path;
  private final Consumer<Report> reports;
  private long events;
  private long gaps;

  /** Of the path or of a child; null if there was none. */
  private PathEvent lastDelete;

  /** The value of --before-index that undoes the last delete and its series. */
  private long restoreIndex;

  private long firstDeleteIndex = Long.MAX_VALUE;

  /** Whether a sync created the entry at the path, and nothing has changed it since. */
  private boolean isAsLoaded;

  /** Where the path went; empty unless that rename is its last event. */
  private String renamedTo = "";

  HistoryReports(BackupTools.Place place, BackupTools.History history, Consumer<Report> reports) {
    this.place = place;
    this.history = history;
    this.path = history.path();
    this.reports = reports;
  }

  ExitCodes read(Repository repository, Progress progress) {
    PathHistory.Query query =
        new PathHistory.Query(
            path,
            history.withChildren(),
            history.backup(),
            history.sinceMillis(),
            history.untilMillis());
    PathHistory.Summary summary = new PathHistory(repository, query, this, progress).read();
    summarize(summary);
    if (gaps > 0) {
      return ExitCodes.PARTIAL;
    }
    return events > 0 || exists(summary) ? ExitCodes.OK : ExitCodes.NO;
  }

  @Override
  public void event(PathEvent event) {
    Change change = event.change();
    // A mount replaces only an empty directory, and an unmount brings that back.
    if (change.kind() == Kind.DELETED && event.cause() != Cause.MOUNT) {
      deleted(event);
    }
    if (!isOfChild(event)) {
      isAsLoaded = change.kind() == Kind.CREATED && event.cause() == Cause.SYNC;
      renamedTo = change.kind() == Kind.RENAMED_AWAY ? change.otherPath() : "";
    }
    List<String> lines = new ArrayList<>();
    if (events++ == 0) {
      lines.add(row("TIME", "INDEX", "EVENT", "USER", "DETAILS"));
    }
    lines.add(
        row(
            Json.utc(event.millis()),
            event.index(),
            name(change.kind()),
            event.user().isEmpty() ? "-" : event.user(),
            details(event)));
    emit(
        lines,
        Json.object()
            .put("type", "event")
            .put("event", name(change.kind()))
            .put("path", change.path())
            .time("time", event.millis())
            .put("index", event.index())
            .put("beforeIndex", event.beforeIndex())
            .put("cause", event.cause().name().toLowerCase(Locale.ROOT))
            .putIfPresent("user", event.user())
            .putIfPresent("ancestor", change.ancestor())
            .putIfPresent(direction(change), change.otherPath())
            .put("details", change.details()));
  }

  private void deleted(PathEvent event) {
    boolean wasEmptied = wasEmpty(event) && lastDelete != null && isOfChild(lastDelete);
    if (!wasEmptied) {
      restoreIndex = event.seriesIndex();
    }
    firstDeleteIndex = Math.min(firstDeleteIndex, event.index());
    lastDelete = event;
  }

  private boolean isOfChild(PathEvent event) {
    return !event.change().path().equals(path.toString());
  }

  private static boolean wasEmpty(PathEvent event) {
    return event.change().details().contains(PathHistory.EMPTY_DIRECTORY);
  }

  private static String row(Object... cells) {
    return String.format(Locale.ROOT, ROW, cells).stripTrailing();
  }

  private static String name(Kind kind) {
    return kind == Kind.RENAMED_HERE || kind == Kind.RENAMED_AWAY
        ? "renamed"
        : kind.name().toLowerCase(Locale.ROOT);
  }

  private static String direction(Change change) {
    return change.kind() == Kind.RENAMED_HERE ? "from" : "to";
  }

  private String details(PathEvent event) {
    Change change = event.change();
    List<String> parts = new ArrayList<>(change.details());
    if (isOfChild(event)) {
      parts.add("entry " + change.path());
    }
    if (!change.otherPath().isEmpty()) {
      parts.add(direction(change) + " " + change.otherPath());
    }
    if (!change.ancestor().isEmpty()) {
      parts.add("with " + change.ancestor());
    }
    parts.addAll(
        switch (event.cause()) {
          case CALL -> List.of();
          case SYNC -> List.of("by a sync with the store");
          case EXPIRY -> List.of("never completed by its writer");
          case MOUNT -> List.of("by a mount");
          case UNMOUNT -> List.of("by an unmount");
          case GAP -> List.of("or renamed, at some time in the gap");
        });
    if (change.kind() == Kind.INTERRUPTED || change.kind() == Kind.RUNNING) {
      parts.add("the store may be partly changed");
    }
    if (event.beforeIndex() != event.index() && event.cause() != Cause.GAP) {
      parts.add("began at index " + event.beforeIndex());
    }
    return String.join(", ", parts);
  }

  @Override
  public void gap(PathHistory.Gap gap) {
    gaps++;
    emit(
        List.of(
            "GAP after " + text(gap.from()) + ", until " + text(gap.to()) + ". " + gap.reason()),
        put(put(Json.object().put("type", "gap"), "from", gap.from()), "to", gap.to())
            .put("reason", gap.reason()));
  }

  private void emit(List<String> lines, Json json) {
    reports.accept(new Report(lines.stream().map(ListingFormat::field).toList(), json));
  }

  private static String text(Position position) {
    return "index " + position.index() + " at " + Json.utc(position.millis());
  }

  private static Json put(Json json, String prefix, Position position) {
    return json.put(prefix + "Index", position.index()).time(prefix + "Time", position.millis());
  }

  private boolean exists(PathHistory.Summary summary) {
    return summary.existingDepth() == path.depth();
  }

  private void summarize(PathHistory.Summary summary) {
    Json json =
        Json.object()
            .put("type", "summary")
            .put("path", path.toString())
            .put("exists", exists(summary))
            .put("events", events)
            .put("gaps", gaps);
    put(put(json, "from", summary.from()), "to", summary.to());
    put(json, "archive", summary.archiveEnd());
    List<String> lines = new ArrayList<>();
    lines.add(events == 0 ? "No events were found." : "");
    lines.add("Read from the backup of " + text(summary.from()) + ".");
    lines.add(
        path
            + (exists(summary) ? " exists at " : " does not exist at ")
            + text(summary.to())
            + ".");
    long age = Math.max(0, System.currentTimeMillis() - summary.archiveEnd().millis());
    lines.add(
        "The archive ends at "
            + text(summary.archiveEnd())
            + ", "
            + TimeText.elapsed(age)
            + " ago. Later changes appear once they are archived, normally within seconds.");
    if (events == 0 && !exists(summary)) {
      lines.addAll(patternAdvice());
    }
    if (!renamedTo.isEmpty() && !exists(summary)) {
      lines.add("To follow the last rename:");
      lines.add("  " + command("history", List.of(renamedTo)));
    }
    if (lastDelete != null) {
      lines.addAll(restoreAdvice(summary, json));
    }
    emit(lines, json);
  }

  /** Restores what the operation deleted, which may be an ancestor of the path. */
  private List<String> restoreAdvice(PathHistory.Summary summary, Json json) {
    Change change = lastDelete.change();
    NamespacePath top = change.ancestor().isEmpty() ? path : NamespacePath.of(change.ancestor());
    // A restore merges into a directory, but it never overwrites a user's file.
    boolean isDirectory =
        isOfChild(lastDelete)
            || change.details().stream().anyMatch(kind -> kind.endsWith("directory"));
    boolean isTaken = exists(summary) && top.equals(path) && !isDirectory && !isAsLoaded;
    String command =
        command(
            "restore",
            List.of(
                "--path",
                top.toString(),
                "--before-index",
                Long.toString(restoreIndex),
                "--into",
                top + (isTaken ? ".restored" : "")));
    json.put("beforeIndex", restoreIndex).put("restoreCommand", command);
    List<String> lines = new ArrayList<>();
    if (wasEmpty(lastDelete) && !history.withChildren()) {
      lines.add(
          "The directory was empty when it was deleted; --children shows when its entries went.");
    }
    if (summary.existingDepth() < top.depth() - 1) {
      lines.add(top.parent() + " no longer exists; create or restore it first.");
    }
    if (firstDeleteIndex < restoreIndex) {
      lines.add("Earlier deletes are not undone; pass --until TIME to get the command for them.");
    }
    String deletes =
        restoreIndex < lastDelete.beforeIndex()
            ? "the deletes from index " + restoreIndex + " to " + lastDelete.index()
            : "the last delete";
    lines.add("To restore " + top + " as it was before " + deletes + ":");
    lines.add("  " + command);
    return lines;
  }

  /** Wildcards are not expanded, because the names that they should match may be gone. */
  private List<String> patternAdvice() {
    for (int depth = 0; depth < path.depth(); depth++) {
      if (PathPatterns.isPattern(path.component(depth))) {
        String directory = path.ancestor(depth).toString();
        return List.of(
            "This command does not expand * and ?. To see the deleted and renamed entries of "
                + directory
                + ":",
            "  " + command("history", List.of("--children", directory)));
      }
    }
    return List.of();
  }

  private String command(String name, List<String> arguments) {
    List<String> words = new ArrayList<>(List.of("cadastre", "journal", name, "--from"));
    words.addAll(place.words());
    if (!history.backup().isEmpty()) {
      words.addAll(List.of("--backup", history.backup()));
    }
    words.addAll(history.clusterOptions());
    words.addAll(arguments);
    return ShellWords.join(words);
  }
}
