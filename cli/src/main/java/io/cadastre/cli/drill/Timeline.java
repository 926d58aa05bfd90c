package io.cadastre.cli.drill;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.UniformReservoir;
import io.cadastre.client.Served;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What the callers of a drill have seen over time: latency, leaders, and masters that did not
 * serve. Times are milliseconds since its start. Thread-safe.
 */
final class Timeline {
  private static final int SLICE_MILLIS = 50;
  private static final int LATENCY_SAMPLES = 50_000;

  /** A slower read counts as an outage. A paused master answers late, and need not fail a read. */
  private static final int SLOW_READ_MILLIS = 1_000;

  enum Call {
    WRITE,
    READ
  }

  /** A term, from the first change that its leader acknowledged. */
  record Term(long fromMillis, long number, String leader) {}

  /** A time in which a master served no linearizable read. */
  record Outage(String master, long fromMillis, long toMillis) {}

  /**
   * The latest reads of one master, which have all succeeded or all failed.
   *
   * @param fromMillis the start of the first failure, or the end of the first success
   * @param lastMillis the start of the last read
   * @param error of the last read; empty for successes
   */
  record Streak(long fromMillis, long lastMillis, String error) {
    boolean serves() {
      return error.isEmpty();
    }
  }

  final long startedMillis = System.currentTimeMillis();
  private final long startedNanos = System.nanoTime();

  /** The duration of the slowest call that has ended in each slice, in microseconds. */
  private final Map<Call, NavigableMap<Long, Long>> slowest =
      Map.of(Call.WRITE, new TreeMap<>(), Call.READ, new TreeMap<>());

  private final Reservoir commitMicros = new UniformReservoir(LATENCY_SAMPLES);
  private final List<Term> terms = new ArrayList<>();
  private final List<Outage> outages = new ArrayList<>();
  private final Map<String, Streak> streaks = new TreeMap<>();

  /** Changes that begin earlier do not count for the commit latency. */
  private long calmFromMillis;

  private long lastWriteMillis;
  private long writes;
  private long reads;

  long now() {
    return millisAt(System.nanoTime());
  }

  long millisAt(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos - startedNanos);
  }

  /** Records a call of an ordinary client, with its retries, that has just ended in any way. */
  synchronized void ended(Call call, long beganNanos) {
    slowest
        .get(call)
        .merge(now() / SLICE_MILLIS * SLICE_MILLIS, microsSince(beganNanos), Math::max);
  }

  synchronized void acknowledged(long beganNanos, Served served) {
    writes++;
    lastWriteMillis = now();
    if (millisAt(beganNanos) >= calmFromMillis) {
      commitMicros.update(microsSince(beganNanos));
    }
    if (terms.isEmpty() || served.term() > terms.get(terms.size() - 1).number()) {
      terms.add(new Term(lastWriteMillis, served.term(), served.node()));
    }
  }

  synchronized void checkedRead() {
    reads++;
  }

  /**
   * @param error empty if the master has served the read
   */
  synchronized void readAt(String master, long beganNanos, String error) {
    long began = millisAt(beganNanos);
    Streak old = streaks.get(master);
    boolean continues = old != null && old.serves() == error.isEmpty();
    long from = continues ? old.fromMillis() : error.isEmpty() ? now() : began;
    if (old != null && !old.serves() && !continues) {
      outages.add(new Outage(master, old.fromMillis(), from));
    } else if (error.isEmpty() && now() - began >= SLOW_READ_MILLIS) {
      outages.add(new Outage(master, began, now()));
    }
    streaks.put(master, new Streak(from, began, error));
  }

  synchronized void faultBegan() {
    calmFromMillis = Long.MAX_VALUE;
  }

  synchronized void failoverEnded() {
    calmFromMillis = now();
  }

  synchronized Optional<Streak> streak(String master) {
    return Optional.ofNullable(streaks.get(master));
  }

  /**
   * For how long all masters have served together since a time. A master whose read hangs adds no
   * time, although its streak has not ended yet.
   */
  synchronized long servedTogetherMillis(long sinceMillis) {
    long from =
        streaks.values().stream()
            .mapToLong(streak -> streak.serves() ? streak.fromMillis() : now())
            .reduce(sinceMillis, Math::max);
    return streaks.values().stream().mapToLong(Streak::lastMillis).min().orElse(from) - from;
  }

  /** Includes the outages that have not ended, up to now. */
  synchronized List<Outage> outages() {
    List<Outage> all = new ArrayList<>(outages);
    streaks.forEach((master, streak) -> {
      if (!streak.serves()) {
        all.add(new Outage(master, streak.fromMillis(), now()));
      }
    });
    return all;
  }

  synchronized List<Term> terms() {
    return List.copyOf(terms);
  }

  /**
   * The duration of the slowest call that has ended in a period, in microseconds; 0 if none has.
   */
  synchronized long slowestMicros(Call call, long fromMillis, long toMillis) {
    return slowest.get(call).subMap(fromMillis, toMillis).values().stream()
        .mapToLong(Long::longValue)
        .max()
        .orElse(0);
  }

  /** In milliseconds, of the calls that have ended since a time. */
  long longestPause(Call call, long fromMillis) {
    return slowestMicros(call, fromMillis / SLICE_MILLIS * SLICE_MILLIS, Long.MAX_VALUE) / 1_000;
  }

  /** The latency of changes outside failovers, in microseconds. */
  synchronized Snapshot commitLatency() {
    return commitMicros.getSnapshot();
  }

  synchronized long lastWriteMillis() {
    return lastWriteMillis;
  }

  synchronized long writes() {
    return writes;
  }

  synchronized long reads() {
    return reads;
  }

  private static long microsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - nanos);
  }
}
