package io.cadastre.cli.drill;

import com.codahale.metrics.Snapshot;
import io.cadastre.cli.drill.Violations.Kind;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of a drill as text and as JSON. The HTML report shows the same rows. */
final class DrillText {
  static final List<String> ROUND_COLUMNS =
      List.of(
          "Round", "Fault", "New leader", "Term", "Write pause", "Read pause", "Returned after");

  private DrillText() {}

  static List<String> lines(DrillResult result) {
    List<String> lines = new ArrayList<>();
    if (!result.rounds().isEmpty()) {
      Table table =
          new Table(
              ROUND_COLUMNS.stream()
                  .map(name -> name.toUpperCase(Locale.ROOT))
                  .toArray(String[]::new));
      roundRows(result).forEach(row -> table.row(row.toArray()));
      lines.addAll(table.lines());
      lines.add("");
      figures(result)
          .forEach((name, value) -> lines.add(String.format(Locale.ROOT, "%-28s%s", name, value)));
      lines.add("");
    }
    result.violations().descriptions().stream()
        .filter(text -> !text.equals(result.reason()))
        .forEach(lines::add);
    lines.addAll(mountProblems(result));
    lines.addAll(result.remaining());
    lines.add(result.verdict().text() + ": " + result.reason());
    return lines;
  }

  /** A sentence for each lookup of a mount that has failed or was skipped. */
  static List<String> mountProblems(DrillResult result) {
    return result.mountLookups().stream()
        .filter(lookup -> lookup.status() != MountLookup.Status.OK)
        .map(lookup ->
            ListingFormat.printable(
                "The mount "
                    + lookup.mount()
                    + (lookup.status() == MountLookup.Status.FAILED ? " failed" : " was skipped")
                    + (lookup.round() == 0
                        ? ""
                        : " on " + lookup.leader() + " in round " + lookup.round())
                    + ". "
                    + lookup.detail()))
        .toList();
  }

  static List<List<String>> roundRows(DrillResult result) {
    List<List<String>> rows = new ArrayList<>();
    for (Round round : result.rounds()) {
      rows.add(
          List.of(
              Integer.toString(rows.size() + 1),
              round.fault(),
              round.failover().map(Timeline.Term::leader).orElse("none"),
              round.failover().map(term -> Long.toString(term.number())).orElse("-"),
              TimeText.elapsed(round.writePauseMillis()),
              TimeText.elapsed(round.readPauseMillis()),
              returned(round.returnMillis())));
    }
    return rows;
  }

  static Map<String, String> figures(DrillResult result) {
    Timeline timeline = result.timeline();
    Snapshot commits = timeline.commitLatency();
    Map<String, String> figures = new LinkedHashMap<>();
    figures.put("Longest pause of writes", TimeText.elapsed(result.longestWritePause()));
    figures.put("Longest pause of reads", TimeText.elapsed(result.longestReadPause()));
    figures.put("Old leader returned after", returned(result.longestReturn()));
    figures.put(
        "Commit latency",
        String.format(
            Locale.ROOT,
            "p50 %.1f ms, p99 %.1f ms",
            commits.getMedian() / 1_000,
            commits.get99thPercentile() / 1_000));
    figures.put(
        "Checked",
        SizeText.count(timeline.writes())
            + " changes, "
            + SizeText.count(timeline.reads())
            + " reads");
    for (Kind kind : Kind.values()) {
      figures.put(kind.label, SizeText.count(result.violations().count(kind)));
    }
    figures.put(
        "States of the masters", result.replicas().toLowerCase(Locale.ROOT).replace('_', ' '));
    if (!result.mountLookups().isEmpty()) {
      figures.put("Lookups of mounts", lookups(result));
    }
    return figures;
  }

  /** Counts those after the failovers, and the mounts that were skipped from the start. */
  private static String lookups(DrillResult result) {
    return Stream.of(MountLookup.Status.values())
        .map(status ->
            result.mountLookups().stream()
                    .filter(lookup -> lookup.status() == status)
                    .filter(lookup -> lookup.round() > 0 || status != MountLookup.Status.OK)
                    .count()
                + " "
                + (status == MountLookup.Status.OK ? "OK" : status.name().toLowerCase(Locale.ROOT)))
        .collect(Collectors.joining(", "));
  }

  private static String returned(OptionalLong millis) {
    return millis.isEmpty()
        ? "-"
        : millis.getAsLong() == 0 ? "no outage" : TimeText.elapsed(millis.getAsLong());
  }

  static Json json(DrillResult result) {
    Timeline timeline = result.timeline();
    Snapshot commits = timeline.commitLatency();
    Json json =
        Json.object()
            .put("verdict", result.verdict())
            .put("exitCode", result.verdict().exit.code())
            .put("reason", result.reason())
            .put("clusterId", result.clusterId())
            .put("directory", result.directory())
            .time("started", timeline.startedMillis)
            .put("durationMillis", result.durationMillis())
            .put("writePauseMillis", result.longestWritePause())
            .put("readPauseMillis", result.longestReadPause())
            .put("returnMillis", orNull(result.longestReturn()))
            .put("commitP50Micros", Math.round(commits.getMedian()))
            .put("commitP99Micros", Math.round(commits.get99thPercentile()))
            .put("changes", timeline.writes())
            .put("reads", timeline.reads());
    for (Kind kind : Kind.values()) {
      json.put(kind.field, result.violations().count(kind));
    }
    return json.put("violations", result.violations().descriptions())
        .put("replicas", result.replicas())
        .putAll("rounds", result.rounds(), DrillText::json)
        .putAll("mountLookups", result.mountLookups(), DrillText::json)
        .put("warnings", result.warnings())
        .put("remaining", result.remaining());
  }

  private static Json json(MountLookup lookup) {
    return Json.object()
        .put("round", lookup.round())
        .put("mount", lookup.mount())
        .put("leader", lookup.leader())
        .put("status", lookup.status())
        .putIfPresent("detail", lookup.detail());
  }

  private static Json json(Round round) {
    return Json.object()
        .put("fault", round.fault())
        .put("atMillis", round.atMillis())
        .put("oldLeader", round.oldLeader())
        .put("newLeader", round.failover().map(Timeline.Term::leader).orElse(null))
        .put("term", round.failover().map(Timeline.Term::number).orElse(null))
        .put("writePauseMillis", round.writePauseMillis())
        .put("readPauseMillis", round.readPauseMillis())
        .put("returnMillis", orNull(round.returnMillis()));
  }

  private static Long orNull(OptionalLong value) {
    return value.isPresent() ? value.getAsLong() : null;
  }
}
