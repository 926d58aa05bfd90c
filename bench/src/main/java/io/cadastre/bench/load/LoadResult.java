package io.cadastre.bench.load;

import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * What a load did.
 *
 * @param operations answered without error
 * @param errors answered with one
 * @param nanos from the first call to the last answer
 * @param latencies nanoseconds from a caller's call to its answer; of a batch: to its last answer
 * @param refusals responses that asked the caller to retry; only an HTTP load sees them
 * @param droppedConnections connections that the server closed or did not accept
 */
public record LoadResult(
    long operations,
    long errors,
    Optional<Throwable> firstError,
    long nanos,
    Histogram latencies,
    long refusals,
    long droppedConnections) {
  /** The result of a load whose client retries by itself. */
  public LoadResult(
      long operations,
      long errors,
      Optional<Throwable> firstError,
      long nanos,
      Histogram latencies) {
    this(operations, errors, firstError, nanos, latencies, 0, 0);
  }

  public double perSecond() {
    return operations * 1e9 / Math.max(1, nanos);
  }

  public double micros(double percentile) {
    return latencies.getValueAtPercentile(percentile) / 1_000.0;
  }

  /**
   * The same result, if it had no error.
   *
   * @throws IllegalStateException with the first error
   */
  public LoadResult orThrow() {
    if (errors > 0) {
      throw new IllegalStateException(
          errors + " operations failed, the first one with: " + firstError.orElseThrow());
    }
    return this;
  }

  /** An empty histogram for latencies in nanoseconds. */
  public static Histogram histogram() {
    return new Histogram(60_000_000_000L, 3);
  }
}
