package io.cadastre.server.api.checkpoint;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Spaces out requests to a member that denies them. With TLS, every member denies a joining master
 * until `quorum add` names it, and writes an audit line each time. Thread-safe.
 */
final class DeniedPause {
  /** The maximum delays a join only if the leader's invitation does not arrive. */
  private static final Backoff PAUSES = Backoff.of(Duration.ofSeconds(2), Duration.ofMinutes(1));

  private final LongSupplier nanoTime;
  private MetadataException denial;
  private long deniedNanos;
  private int denials;

  DeniedPause(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Sends the request, or repeats the last denial during a pause. */
  <T> T call(Supplier<T> request) {
    throwIfPaused();
    try {
      T result = request.get();
      end();
      return result;
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.PERMISSION_DENIED) {
        denied(e);
      }
      throw e;
    }
  }

  /** Ends the pause, so that the next request is sent. */
  synchronized void end() {
    denial = null;
    denials = 0;
  }

  private synchronized void throwIfPaused() {
    if (denial != null && nanoTime.getAsLong() - deniedNanos < PAUSES.nanos(denials - 1)) {
      throw denial;
    }
  }

  private synchronized void denied(MetadataException e) {
    denial = e;
    deniedNanos = nanoTime.getAsLong();
    denials++;
  }
}
