package io.cadastre.server.api.activity;

import io.cadastre.core.api.proto.TopRow;

/** The sums of the calls that share a key. Not thread-safe. */
final class Tally {
  private long calls;
  private long errors;
  private long refused;
  private long nanos;
  private long maxNanos;
  private Sample last;

  void add(Sample sample) {
    calls += sample.weight();
    errors += sample.outcome() == Sample.Outcome.FAILED ? sample.weight() : 0;
    refused += sample.outcome() == Sample.Outcome.REFUSED ? sample.weight() : 0;
    nanos += sample.nanos() * sample.weight();
    maxNanos = Math.max(maxNanos, sample.nanos());
    last = sample;
  }

  /** Adds the calls of an earlier period. */
  void addEarlier(Tally earlier) {
    calls += earlier.calls;
    errors += earlier.errors;
    refused += earlier.refused;
    nanos += earlier.nanos;
    maxNanos = Math.max(maxNanos, earlier.maxNanos);
    if (last == null) {
      last = earlier.last;
    }
  }

  long calls() {
    return calls;
  }

  long nanos() {
    return nanos;
  }

  /** The newest call; null if there is none. */
  Sample last() {
    return last;
  }

  /** A row without its key. */
  TopRow.Builder rates(double seconds) {
    return TopRow.newBuilder()
        .setCallsPerSecond(calls / seconds)
        .setErrorsPerSecond(errors / seconds)
        .setRefusedPerSecond(refused / seconds)
        .setSecondsPerSecond(nanos / 1e9 / seconds)
        .setMaxMicros(maxNanos / 1_000);
  }
}
