package io.cadastre.bench.bucket;

import io.cadastre.bench.bucket.QueryPlanner.Cost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Plans queries on the bare bucket, and through a master in each state of its metadata. Prints a
 * Markdown table with the median of the last rounds; the earlier ones warm the JVMs up.
 */
public final class PlanningCases {
  private static final int MEASURED_ROUNDS = 3;

  /**
   * Longer than a plan, so that a directory that is read ahead is still fresh when it is listed.
   */
  private static final Duration INTERVAL = Duration.ofSeconds(8);

  private static final Duration AN_HOUR = Duration.ofHours(1);

  private final QueryPlanner planner;
  private final ComputedKeys keys;
  private final Map<String, List<Cost>> bare = new LinkedHashMap<>();
  private final Map<Row, List<Cost>> rows = new LinkedHashMap<>();
  private final List<Synced> synced = new ArrayList<>();

  private record Row(String query, String state) {}

  private record Synced(String query, List<List<String>> levels, long nanos) {}

  PlanningCases(QueryPlanner planner, ComputedKeys keys) {
    this.planner = planner;
    this.keys = keys;
  }

  /** Runs the cases with one level of partitions through another system, on equal tables. */
  public static void planTables(
      Lister master, String bucket, long files, int tables, int filesPerPartition)
      throws IOException, InterruptedException {
    try (QueryPlanner planner = new QueryPlanner(bucket, master, filesPerPartition)) {
      PlanningCases cases =
          new PlanningCases(planner, new ComputedKeys(files, tables, filesPerPartition, 0));
      cases.planTables();
      cases.print();
    }
  }

  /**
   * Each round takes two tables that are not loaded: one for a full scan, one for small queries.
   */
  void planTables() throws IOException, InterruptedException {
    for (int table = 0; table + 1 < keys.tables(); table += 2) {
      System.err.printf(Locale.ROOT, "Round %d of %d%n", table / 2 + 1, keys.tables() / 2);
      List<String> few = keys.partitions(table + 1);
      List<String> top = List.of(ComputedKeys.table(table + 1));
      int count = Math.max(1, few.size() / 100);
      List<String> scattered = IntStream.range(0, count).mapToObj(i -> few.get(i * 100)).toList();
      planner.onMaster(List.of(top, List.of()), AN_HOUR);
      notLoaded("1% of the partitions, scattered", List.of(top, scattered));
      notLoaded("1% of the partitions, in a row", List.of(top, few.subList(1, count + 1)));
      inEachState(
          "all partitions", List.of(List.of(ComputedKeys.table(table)), keys.partitions(table)));
    }
    planExpired();
  }

  /** Each round takes this many tables, which stand for the first of two levels of partitions. */
  void planTwoLevels(int tablesPerRound) throws IOException, InterruptedException {
    for (int first = 0; first + tablesPerRound <= keys.tables(); first += tablesPerRound) {
      List<String> upper = new ArrayList<>();
      List<String> lower = new ArrayList<>();
      for (int table = first; table < first + tablesPerRound; table++) {
        upper.add(ComputedKeys.table(table));
        lower.addAll(keys.partitions(table));
      }
      inEachState("two levels of partitions", List.of(upper, lower));
    }
    planExpired();
  }

  private void notLoaded(String query, List<List<String>> levels)
      throws IOException, InterruptedException {
    bare.computeIfAbsent(query, unused -> new ArrayList<>()).add(planner.onBucket(levels));
    measure(new Row(query, "not loaded"), levels, AN_HOUR);
  }

  private void inEachState(String query, List<List<String>> levels)
      throws IOException, InterruptedException {
    notLoaded(query, levels);
    measure(new Row(query, "fresh"), levels, AN_HOUR);
    measure(new Row(query, "interval 0"), levels, Duration.ZERO);
    synced.add(new Synced(query, levels, System.nanoTime()));
  }

  /** Comes last, so that the intervals of the earlier rounds expire during the later ones. */
  private void planExpired() throws IOException, InterruptedException {
    for (Synced round : synced) {
      TimeUnit.NANOSECONDS.sleep(round.nanos() + INTERVAL.toNanos() - System.nanoTime());
      measure(new Row(round.query(), "interval expired"), round.levels(), INTERVAL);
    }
  }

  private void measure(Row row, List<List<String>> levels, Duration interval)
      throws IOException, InterruptedException {
    rows.computeIfAbsent(row, unused -> new ArrayList<>()).add(planner.onMaster(levels, interval));
  }

  void print() {
    System.out.println(
        "| Query | Metadata | Time, ms | Bare bucket, ms | Speed | Requests | Bare bucket's requests | First round, ms |");
    System.out.println("|---|---|---:|---:|---:|---:|---:|---:|");
    rows.forEach(
        (row, costs) -> {
          Cost own = median(costs);
          Cost bucket = median(bare.get(row.query()));
          System.out.printf(
              Locale.ROOT,
              "| %s | %s | %,d | %,d | %.2f | %,d | %,d | %,d |%n",
              row.query(),
              row.state(),
              own.millis(),
              bucket.millis(),
              (double) bucket.millis() / Math.max(1, own.millis()),
              own.requests(),
              bucket.requests(),
              costs.get(0).millis());
        });
  }

  private static Cost median(List<Cost> rounds) {
    List<Cost> last =
        rounds.stream()
            .skip(Math.max(0, rounds.size() - MEASURED_ROUNDS))
            .sorted(Comparator.comparingLong(Cost::millis))
            .toList();
    return last.get(last.size() / 2);
  }
}
