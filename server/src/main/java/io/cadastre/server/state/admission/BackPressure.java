package io.cadastre.server.state.admission;

import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The gate that slows down the leader's background writes, such as loads, while a consumer of the
 * journal is behind. Calls of clients never pass through it.
 *
 * <p>While any {@link Cause} holds, one batch per second passes, for all writers together. So no
 * cause can stop the work, and a consumer that is far behind still gains on it. Thread-safe.
 */
public final class BackPressure {
  private static final long POLL_MILLIS = 20;
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long TRICKLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What can fall behind. */
  public enum Cause {
    /** This master's inode store, with its flushes or compactions. */
    COMPACTION,
    /** A voter, or a master that is joining. */
    FOLLOWER,
    /** The log archive. */
    ARCHIVE
  }

  private final TimeSource time;
  private final Metrics metrics;

  // Guarded by this.
  private final Map<Cause, BooleanSupplier> sources = new EnumMap<>(Cause.class);
  private final Set<Cause> behind = EnumSet.noneOf(Cause.class);
  private long sampledNanos;
  private long passedNanos;

  public BackPressure(TimeSource time, Metrics metrics) {
    this.time = time;
    this.metrics = metrics;
    this.sampledNanos = time.nanoTime() - SAMPLE_NANOS;
    this.passedNanos = time.nanoTime();
  }

  /**
   * Registers the source of a cause.
   *
   * @param isBehind called by one thread at a time, at most every 100 ms; must not block. It
   *     returns false for a consumer that is down, because waiting would not help that consumer.
   */
  public void watch(Cause cause, BooleanSupplier isBehind) {
    synchronized (this) {
      sources.put(cause, isBehind);
    }
    metrics.gauge(
        MetricNames.BACK_PRESSURE,
        () -> isBehind(cause) ? 1 : 0,
        cause.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Waits until one batch may be written. The caller must hold no path lock.
   *
   * @param abandoned ends the wait, for example when the term is over
   */
  public void await(BooleanSupplier abandoned) throws InterruptedException {
    while (!tryPass() && !abandoned.getAsBoolean()) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /** Whether one batch may be written now. */
  synchronized boolean tryPass() {
    long now = sample();
    if (!behind.isEmpty() && now - passedNanos < TRICKLE_NANOS) {
      return false;
    }
    passedNanos = now;
    return true;
  }

  private synchronized boolean isBehind(Cause cause) {
    sample();
    return behind.contains(cause);
  }

  /** Polls the sources if that is due, and returns the current time. */
  private long sample() {
    long now = time.nanoTime();
    if (now - sampledNanos >= SAMPLE_NANOS) {
      sampledNanos = now;
      behind.clear();
      sources.forEach((cause, source) -> {
        if (source.getAsBoolean()) {
          behind.add(cause);
        }
      });
    }
    return now;
  }
}
