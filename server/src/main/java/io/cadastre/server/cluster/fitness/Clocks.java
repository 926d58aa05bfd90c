package io.cadastre.server.cluster.fitness;

import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Compares this master's wall clock with those of the other voters. As a {@link TimeSource}, it
 * gives the time on which most voters agree, so that one wrong clock never becomes cluster time.
 *
 * <p>A voter's clock is remembered relative to this process's monotonic clock. So a leader that has
 * just died still counts, and a jump of this master's own clock shows immediately. Thread-safe.
 */
final class Clocks implements TimeSource {
  /** Well above the error of a sample, and of any clock that a time daemon keeps. */
  static final long WARN_MILLIS = 5_000;

  private static final long UNFIT_MILLIS = 30_000;
  private static final long MAX_ROUND_TRIP_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long MAX_AGE_NANOS = TimeUnit.HOURS.toNanos(1);

  private record Sample(long wallMillis, long nanos) {}

  private final TimeSource own;
  private final String self;
  private final Supplier<List<Membership.Member>> voters;
  private final LongSupplier journaledMillis;
  private final Map<String, Sample> samples = new ConcurrentHashMap<>();

  /**
   * @param self this master's Raft id
   * @param journaledMillis the cluster time of the newest applied entry
   */
  Clocks(
      TimeSource own,
      String self,
      Supplier<List<Membership.Member>> voters,
      LongSupplier journaledMillis) {
    this.journaledMillis = journaledMillis;
    this.own = own;
    this.self = self;
    this.voters = voters;
  }

  /** Notes the clock in a reply that has just arrived. */
  void heard(String raftId, long wallMillis, long roundTripNanos) {
    if (roundTripNanos <= MAX_ROUND_TRIP_NANOS) {
      samples.put(raftId, new Sample(wallMillis, own.nanoTime() - roundTripNanos / 2));
    }
  }

  /** By how many milliseconds each other voter's clock is ahead of this master's, by name. */
  Map<String, Long> offsets(long maxAgeNanos) {
    Map<String, Long> offsets = new TreeMap<>();
    long wall = own.wallMillis();
    long now = own.nanoTime();
    for (Membership.Member voter : voters.get()) {
      Sample sample = samples.get(voter.raftId());
      if (sample != null && now - sample.nanos() <= maxAgeNanos) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(now - sample.nanos());
        offsets.put(voter.name(), sample.wallMillis() + elapsed - wall);
      }
    }
    return offsets;
  }

  private List<Long> sortedOffsets() {
    List<Long> all = new ArrayList<>(offsets(MAX_AGE_NANOS).values());
    if (all.isEmpty() || voters.get().stream().anyMatch(voter -> voter.raftId().equals(self))) {
      all.add(0L);
    }
    all.sort(null);
    return all;
  }

  private static long median(List<Long> sorted) {
    return sorted.get((sorted.size() - 1) / 2);
  }

  /** Fails only if a majority agrees on another time. Of two clocks, either may be wrong. */
  Outcome check() {
    List<Long> offsets = sortedOffsets();
    long median = median(offsets);
    long agreeing =
        offsets.stream().filter(offset -> Math.abs(offset - median) <= UNFIT_MILLIS / 2).count();
    if (agreeing <= voters.get().size() / 2) {
      return Outcome.UNKNOWN;
    }
    if (Math.abs(median) > UNFIT_MILLIS) {
      return Outcome.failed(describe(median));
    }
    return Math.abs(median) <= UNFIT_MILLIS / 2 ? Outcome.PASSED : Outcome.UNKNOWN;
  }

  /** Describes this master's clock, relative to one that is ahead by an offset. */
  static String describe(long offsetMillis) {
    return Math.round(Math.abs(offsetMillis) / 1_000.0)
        + (offsetMillis > 0 ? " s behind" : " s ahead");
  }

  /**
   * Of two middle clocks, this takes the earlier one, because cluster time never goes back by
   * itself. It takes the later one if the journal shows that the earlier one is behind.
   */
  @Override
  public long wallMillis() {
    List<Long> offsets = sortedOffsets();
    long wall = own.wallMillis();
    long offset = median(offsets);
    if (offsets.size() % 2 == 0 && wall + offset < journaledMillis.getAsLong() - UNFIT_MILLIS) {
      offset = offsets.get(offsets.size() / 2);
    }
    return Math.abs(offset) > WARN_MILLIS ? wall + offset : wall;
  }

  @Override
  public long nanoTime() {
    return own.nanoTime();
  }
}
