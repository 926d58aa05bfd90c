package io.cadastre.bench.compare;

import io.cadastre.bench.compare.Results.Sample;
import io.cadastre.bench.report.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the results of a run as a Markdown table, followed by a list of notes. */
final class Table {
  private Table() {}

  /** Each of the others gets a column with its rate, and one with the ratio of ours to it. */
  static String of(List<Workload> workloads, Results ours, List<Results> others) {
    List<String> heading =
        new ArrayList<>(List.of("Workload", ours.name() + ", per second", "p99, ms", "CPU, µs"));
    others.forEach(other -> heading.addAll(List.of(other.name(), "Ratio")));
    StringBuilder text = new StringBuilder(row(heading));
    text.append("|---|").append("---:|".repeat(heading.size() - 1)).append('\n');
    workloads.forEach(workload -> text.append(row(cells(workload, ours, others))));
    text.append('\n');
    appendNotes(text, workloads, ours);
    others.forEach(other -> appendNotes(text, workloads, other));
    return text.toString();
  }

  private static List<String> cells(Workload workload, Results ours, List<Results> others) {
    Optional<Figure> figure = validMedian(ours, workload);
    List<String> cells = new ArrayList<>(List.of(workload.name(), rate(ours, workload)));
    cells.add(figure.map(f -> format("%,.1f", f.p99Micros() / 1_000)).orElse(""));
    cells.add(
        figure
            .map(f -> format("%,.0f", f.leaderMicros() + f.followerMicros() + f.clientMicros()))
            .orElse(""));
    for (Results other : others) {
      cells.add(rate(other, workload));
      cells.add(
          validMedian(other, workload)
              .flatMap(
                  theirs -> figure.map(f -> format("%.1f", f.perSecond() / theirs.perSecond())))
              .orElse(""));
    }
    return cells;
  }

  /** A workload with a wrong result in any round has no figure. */
  private static Optional<Figure> validMedian(Results results, Workload workload) {
    boolean failed = results.of(workload).stream().anyMatch(s -> s.figure().errors() > 0);
    return failed ? Optional.empty() : results.median(workload);
  }

  private static String rate(Results results, Workload workload) {
    return validMedian(results, workload)
        .map(figure -> format("%,.0f", figure.perSecond()))
        .orElse(results.of(workload).isEmpty() ? "" : "failed");
  }

  private static void appendNotes(StringBuilder text, List<Workload> workloads, Results results) {
    if (results.samples().isEmpty()) {
      return;
    }
    text.append(
        format(
            "- **%s** warmed up for %d s. After that, its JIT compilers used %.0f%% of its servers' CPU time.\n",
            results.name(), results.warmUp().toSeconds(), 100 * results.compilerShare()));
    results.notes().forEach(note -> text.append("  - ").append(note).append('\n'));
    List<Workload> http =
        workloads.stream().filter(w -> w.isHttp() && !results.of(w).isEmpty()).toList();
    if (!http.isEmpty()) {
      appendRefusals(
          text,
          results,
          http.stream().filter(w -> w.callers() <= Workload.CALLERS).toList(),
          "up to " + Workload.CALLERS);
      http.stream()
          .filter(workload -> workload.callers() > Workload.CALLERS)
          .forEach(w -> appendRefusals(text, results, List.of(w), format("%,d", w.callers())));
    }
  }

  private static void appendRefusals(
      StringBuilder text, Results results, List<Workload> workloads, String connections) {
    List<Sample> samples = workloads.stream().flatMap(w -> results.of(w).stream()).toList();
    if (!samples.isEmpty()) {
      text.append(
          format(
              "  - With %s HTTP connections, it served %,d requests, refused %,d, and dropped %,d connections.\n",
              connections,
              samples.stream().mapToLong(sample -> sample.figure().operations()).sum(),
              samples.stream().mapToLong(Sample::refusals).sum(),
              samples.stream().mapToLong(Sample::droppedConnections).sum()));
    }
  }

  private static String row(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }

  private static String format(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }
}
