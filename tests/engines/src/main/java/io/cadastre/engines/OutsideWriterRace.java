package io.cadastre.engines;

import io.cadastre.engines.TrinoCatalogs.Session;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;

/**
 * Spark overwrites and appends to a table in the bare bucket, while engines query it through
 * gateways. Write number n has rows with the value n, and overwrites the table if n is even.
 */
final class OutsideWriterRace {
  private static final int QUERIES_PER_ENGINE = 100;
  private static final int FILES = 2;
  private static final int ROWS_PER_FILE = 50;
  private static final long PAUSE_SECONDS = 12;

  /** MinIO sends a queued event within 3 s. */
  private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(6);

  /** After the kill, events also wait for an election. */
  private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final Pattern FILE = Pattern.compile("\\[(\\d+),(\\d+)]");

  private record Span(long begin, long end) {}

  /** A failed query has the result null. */
  private record Query(String engine, Span span, String result) {}

  private final Place place;
  private final PrintStream figures;
  private final List<Span> writes = new ArrayList<>();
  private long killNanos = Long.MAX_VALUE;

  OutsideWriterRace(Place place, PrintStream figures) {
    this.place = place;
    this.figures = figures;
  }

  /** Returns the results that the bare bucket could not have given. */
  List<String> run(Map<String, Session> engines) throws Exception {
    SparkSession.Builder builder =
        SparkSession.builder().master("local[1]").config("spark.ui.enabled", "false");
    BareStores.settings().forEach((key, value) -> builder.config("spark.hadoop." + key, value));
    SparkSession spark = builder.getOrCreate();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      write(spark);
      List<Future<List<Query>>> readers = new ArrayList<>();
      for (Map.Entry<String, Session> engine : engines.entrySet()) {
        Await.until(
            "the table is visible", () -> !S3Endpoint.gateway().objects(place.url()).isEmpty());
        engine
            .getValue()
            .execute(
                "CREATE TABLE t (n int) WITH (format = 'PARQUET', external_location = '%s/t')"
                    .formatted(place.storeUrl()));
        readers.add(threads.submit(() -> read(engine.getKey(), engine.getValue())));
      }
      threads.shutdown();
      while (!threads.awaitTermination(PAUSE_SECONDS, TimeUnit.SECONDS)) {
        if (writes.size() == 2) {
          killNanos = System.nanoTime();
          place.killLeader().run();
        }
        write(spark);
      }
      List<Query> queries = new ArrayList<>();
      for (Future<List<Query>> reader : readers) {
        queries.addAll(reader.get());
      }
      // The matrix compares the listings next.
      Await.until(
          "the events have arrived",
          () ->
              S3Endpoint.gateway()
                  .objects(place.url())
                  .equals(S3Endpoint.bare().objects(place.url())));
      return judge(queries);
    } finally {
      threads.shutdownNow();
      spark.stop();
    }
  }

  private void write(SparkSession spark) {
    long begin = System.nanoTime();
    spark
        .range(0, FILES * ROWS_PER_FILE, 1, FILES)
        .selectExpr(writes.size() + " AS n")
        .write()
        .mode(writes.size() % 2 == 0 ? "overwrite" : "append")
        .parquet(place.storeUrl() + "/t");
    writes.add(new Span(begin, System.nanoTime()));
  }

  private static List<Query> read(String engine, Session sql) throws Exception {
    List<Query> queries = new ArrayList<>();
    while (queries.size() < QUERIES_PER_ENGINE) {
      long begin = System.nanoTime();
      String result;
      try {
        result = sql.execute("SELECT n, count(*) FROM t GROUP BY n, \"$path\"");
      } catch (IOException e) {
        result = null;
      }
      queries.add(new Query(engine, new Span(begin, System.nanoTime()), result));
    }
    return queries;
  }

  private List<String> judge(List<Query> queries) {
    List<Query> answered = queries.stream().filter(query -> query.result() != null).toList();
    long quiet = answered.stream().filter(query -> overlapping(query).isEmpty()).count();
    figures.printf(
        "        %d writes and %d queries: %d failed, and %d had only one right result%n",
        writes.size(), queries.size(), queries.size() - answered.size(), quiet);
    if (quiet < queries.size() / 10) {
      return List.of("too few queries had only one right result");
    }
    return answered.stream().filter(query -> !isPossible(query)).map(Query::toString).toList();
  }

  private long earliest(Query query) {
    long begin = query.span().begin();
    boolean failover = query.span().end() > killNanos && begin - killNanos < FAILOVER_NANOS;
    return failover ? Math.min(begin, killNanos) - DELAY_NANOS : begin - DELAY_NANOS;
  }

  /** The writes that ran during a query, or within the events' delay before it. */
  private List<Integer> overlapping(Query query) {
    return IntStream.range(0, writes.size())
        .filter(
            n ->
                writes.get(n).end() > earliest(query) && writes.get(n).begin() < query.span().end())
        .boxed()
        .toList();
  }

  private boolean isPossible(Query query) {
    Map<Integer, Integer> files = new TreeMap<>();
    for (MatchResult file : FILE.matcher(query.result()).results().toList()) {
      if (Integer.parseInt(file.group(2)) != ROWS_PER_FILE) {
        return false;
      }
      files.merge(Integer.parseInt(file.group(1)), 1, Integer::sum);
    }
    int settled = (int) writes.stream().filter(write -> write.end() <= earliest(query)).count() - 1;
    return files.equals(after(settled))
        || overlapping(query).stream()
            .anyMatch(
                n ->
                    n % 2 == 0
                        ? isPart(files, after(n - 1)) || isPart(files, after(n))
                        : isPart(after(n - 1), files) && isPart(files, after(n)));
  }

  /** The number of files of each write in the table, after one write. */
  private static Map<Integer, Integer> after(int n) {
    return n < 0 ? Map.of() : n % 2 == 0 ? Map.of(n, FILES) : Map.of(n - 1, FILES, n, FILES);
  }

  private static boolean isPart(Map<Integer, Integer> part, Map<Integer, Integer> whole) {
    return part.entrySet().stream()
        .allMatch(files -> files.getValue() <= whole.getOrDefault(files.getKey(), 0));
  }
}
