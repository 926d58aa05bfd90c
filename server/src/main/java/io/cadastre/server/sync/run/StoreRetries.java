package io.cadastre.server.sync.run;

import com.codahale.metrics.Counter;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.UfsException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether one run repeats a failed store request, and after what pause. A store's client
 * has already retried the request for some seconds; these retries outlast an outage, so that one
 * page does not spoil hours of listing. An open circuit breaker refuses an attempt without sending
 * it, which counts as one more failure. Thread-safe.
 */
public final class StoreRetries {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRetries.class);
  private static final Backoff BACKOFF = Backoff.ofMillis(50, 10_000);

  /** A store that has not returned a page yet is more likely misconfigured than briefly down. */
  private static final long BRIEF_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A waiting thread checks this often whether the run was cancelled or the term has ended. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Leadership leadership;
  private final SyncProgress progress;
  private final long fullTimeoutNanos;
  private final LongSupplier deadlineNanos;
  private final Counter retried;
  private final AtomicBoolean logged = new AtomicBoolean();
  private final AtomicInteger failing = new AtomicInteger();
  private volatile long timeoutNanos;
  private volatile boolean stopped;

  /**
   * Retries nothing until {@link #allowBriefly} or {@link #allow} is called.
   *
   * @param deadlineNanos when the run's caller stops waiting
   */
  public StoreRetries(
      Leadership leadership,
      SyncProgress progress,
      long timeoutMillis,
      LongSupplier deadlineNanos,
      Counter retried) {
    this.leadership = leadership;
    this.progress = progress;
    this.fullTimeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    this.deadlineNanos = deadlineNanos;
    this.retried = retried;
  }

  /** A flat listing begins. */
  public void allowBriefly() {
    timeoutNanos = Math.max(timeoutNanos, Math.min(fullTimeoutNanos, BRIEF_TIMEOUT_NANOS));
  }

  /** The run has work to lose: the store has returned a page, to this leader or an earlier one. */
  public void allow() {
    timeoutNanos = fullTimeoutNanos;
  }

  /** The run has failed, so it should end soon. */
  public void stop() {
    stopped = true;
  }

  /**
   * Sends a request until it succeeds or may not be repeated; blocks during the pauses.
   *
   * @throws UfsException the last failure
   */
  public <T> T call(SyncTarget target, Supplier<T> request) throws InterruptedException {
    Attempts attempts = new Attempts(target);
    while (true) {
      if (attempts.awaitTurn()) {
        try {
          T answer = request.get();
          attempts.reset();
          return answer;
        } catch (UfsException e) {
          attempts.failed(e);
        }
      }
    }
  }

  /** For a caller that has other work during the pauses. */
  public Attempts attempts(SyncTarget target) {
    return new Attempts(target);
  }

  /** The consecutive failures of one request. Used by one thread at a time. */
  public final class Attempts {
    private final SyncTarget target;
    private UfsException failure;
    private long firstFailureNanos;
    private int retries;
    private long nextNanos;

    private Attempts(SyncTarget target) {
      this.target = target;
    }

    /** The request has ended: the next failure starts with the first pause and a new timeout. */
    public void reset() {
      if (failure != null) {
        failure = null;
        if (failing.decrementAndGet() == 0) {
          progress.retrying("");
        }
      }
    }

    /**
     * Starts the next pause.
     *
     * @throws UfsException this failure, if the request is not to be repeated
     */
    public void failed(UfsException cause) {
      long now = System.nanoTime();
      if (failure == null) {
        firstFailureNanos = now;
        retries = 0;
      }
      nextNanos = now + BACKOFF.nanos(retries++);
      // The other half is left for the caller to get the store's error, or stale data, in time.
      long allowed = Math.min(timeoutNanos, (deadlineNanos.getAsLong() - firstFailureNanos) / 2);
      if (!cause.retryable() || nextNanos - firstFailureNanos > allowed || !isWanted()) {
        reset();
        throw cause;
      }
      if (logged.compareAndSet(false, true)) {
        LOG.warn("The sync of {} is retrying requests: {}", target.path(), cause.getMessage());
      }
      if (failure == null) {
        failing.incrementAndGet();
      }
      failure = cause;
      retried.inc();
      progress.retrying(cause.getMessage());
    }

    /** Whether the next attempt is not due yet. */
    public boolean isPaused() {
      return failure != null && nextNanos - System.nanoTime() > 0;
    }

    /**
     * Waits for a part of the pause.
     *
     * @return whether the next attempt is due
     * @throws UfsException the last failure, if the run no longer needs the answer
     */
    public boolean awaitTurn() throws InterruptedException {
      if (!isPaused()) {
        return true;
      }
      TimeUnit.NANOSECONDS.sleep(Math.min(CHECK_NANOS, nextNanos - System.nanoTime()));
      if (!isWanted()) {
        UfsException last = failure;
        reset();
        throw last;
      }
      return !isPaused();
    }

    private boolean isWanted() {
      if (leadership.isClosed()) {
        throw new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
      }
      return !stopped && !progress.isCancelled() && isStillOpen();
    }

    /** The run's store is closed permanently when its mount is removed or gets other options. */
    private boolean isStillOpen() {
      MountPoint mount = target.mount();
      try (AppliedView view = leadership.view()) {
        return view.mounts()
            .byId(mount.mountId())
            .filter(now -> MountedFileSystems.isSameStore(now, mount))
            .isPresent();
      }
    }
  }
}
