package io.cadastre.journal.raft;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/** The durations of a leader's latest entries, from their submission until they were applied. */
final class CommitTimes {
  private static final int SAMPLES = 5;
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Sample(long nanos, long endNanos) {}

  private final ArrayDeque<Sample> latest = new ArrayDeque<>();

  void add(long nanos, long nowNanos) {
    if (latest.size() == SAMPLES) {
      latest.remove();
    }
    latest.add(new Sample(nanos, nowNanos));
  }

  /** The duration that most of the samples reach. One that is missing or too old counts as 0. */
  long medianNanos(long nowNanos) {
    return latest.stream()
        .filter(sample -> nowNanos - sample.endNanos() < MAX_AGE_NANOS)
        .map(Sample::nanos)
        .sorted((one, other) -> Long.compare(other, one))
        .skip(SAMPLES / 2)
        .findFirst()
        .orElse(0L);
  }
}
