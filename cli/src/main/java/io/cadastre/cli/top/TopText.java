package io.cadastre.cli.top;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.api.TopQuery;
import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopMaster;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A report as lines of text. Paths come last, where a narrow terminal cuts off the least. */
record TopText(TopReport report) {
  private static final String FIGURES = "%8s %8s %8s %8s %8s %8s";
  private static final String HEAD =
      String.format(Locale.ROOT, FIGURES, "CALLS/S", "ERRORS/S", "BUSY/S", "MEAN", "MAX", "TIME/S");

  /** With as many rows as fit into this many lines, but at least one in each table. */
  List<String> fitting(int height) {
    int rows = TopQuery.DEFAULT_LIMIT;
    while (rows > 1 && lines(rows).size() > height) {
      rows--;
    }
    return lines(rows);
  }

  List<String> lines(int rows) {
    List<String> lines = new ArrayList<>(summary());
    lines.addAll(
        table(
            report.getUsersList(),
            rows,
            row -> List.of(row.getUser(), last(row)),
            "USER",
            "LAST CALL"));
    lines.addAll(
        table(
            report.getClientsList(),
            rows,
            row -> List.of(row.getHost(), row.getUser(), last(row)),
            "CLIENT",
            "USER",
            "LAST CALL"));
    lines.addAll(
        table(report.getOperationsList(), rows, row -> List.of(row.getOperation()), "OPERATION"));
    lines.addAll(table(report.getPathsList(), rows, row -> List.of(row.getPath()), "PATH"));
    lines.addAll(running(rows));
    return lines;
  }

  private List<String> summary() {
    List<TopMaster> masters = report.getMastersList();
    TopRow total = report.getTotal();
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%s calls/s, %s errors/s, %s busy/s in the last %d s%s; %d running",
            rate(total.getCallsPerSecond()),
            rate(total.getErrorsPerSecond()),
            rate(total.getRefusedPerSecond()),
            masters.stream().mapToLong(TopMaster::getWindowMillis).max().orElse(0) / 1_000,
            masters.stream().anyMatch(TopMaster::getSampled) ? " (sampled)" : "",
            report.getRunningTotal()));
    lines.add(
        masters.stream().map(TopText::share).collect(Collectors.joining(", ", "Masters: ", "")));
    masters.stream()
        .filter(master -> !master.getProblem().isEmpty())
        .forEach(master -> lines.add("Warning: " + master.getNode() + " " + master.getProblem()));
    return lines.stream().map(ListingFormat::field).toList();
  }

  private static String share(TopMaster master) {
    return master.getNode()
        + (master.getWindowMillis() == 0
            ? " unknown"
            : " " + rate(master.getCallsPerSecond()) + "/s");
  }

  private static List<String> table(
      List<TopRow> all, int rows, Function<TopRow, List<String>> names, String... heads) {
    if (all.isEmpty()) {
      return List.of();
    }
    List<TopRow> shown = all.subList(0, Math.min(rows, all.size()));
    Table table = new Table(heads);
    shown.forEach(row -> table.row(names.apply(row).toArray()));
    List<String> named = table.lines();
    List<String> lines = new ArrayList<>(List.of("", HEAD + "  " + named.get(0)));
    for (int i = 0; i < shown.size(); i++) {
      lines.add(figures(shown.get(i)) + "  " + named.get(i + 1));
    }
    return lines;
  }

  private static String figures(TopRow row) {
    return String.format(
        Locale.ROOT,
        FIGURES,
        rate(row.getCallsPerSecond()),
        rate(row.getErrorsPerSecond()),
        rate(row.getRefusedPerSecond()),
        duration(row.getMeanMicros()),
        duration(row.getMaxMicros()),
        duration(Math.round(1e6 * row.getSecondsPerSecond())));
  }

  private static String last(TopRow row) {
    return (row.getLastOperation() + " " + row.getLastPath()).strip();
  }

  private List<String> running(int rows) {
    if (report.getRunningList().isEmpty()) {
      return List.of();
    }
    Table table =
        new Table("ID", "OPERATION", "STATE", "ELAPSED", "ENTRIES", "USER", "CLIENT", "PATH");
    for (RunningWork work : report.getRunningList().stream().limit(rows).toList()) {
      table.row(
          // The id of a rename or delete is its path, which would make the column too wide.
          work.getId().equals(work.getPath()) ? "(path)" : work.getId(),
          work.getOperation(),
          work.getState(),
          TimeText.elapsed(work.getElapsedMillis()),
          work.getEntries(),
          work.getUser(),
          work.getAddress(),
          work.getPath() + (work.getDestination().isEmpty() ? "" : " -> " + work.getDestination()));
    }
    List<String> lines = new ArrayList<>(List.of(""));
    lines.addAll(table.lines());
    return lines;
  }

  private static String rate(double perSecond) {
    return perSecond > 0 && perSecond < 10
        ? String.format(Locale.ROOT, "%.1f", perSecond)
        : Long.toString(Math.round(perSecond));
  }

  /** One word, so that a script can split the columns at spaces. */
  private static String duration(long micros) {
    if (micros < 1_000) {
      return micros + "us";
    }
    return micros < 1_000_000
        ? String.format(Locale.ROOT, "%.1fms", micros / 1e3)
        : String.format(Locale.ROOT, "%.1fs", micros / 1e6);
  }
}
