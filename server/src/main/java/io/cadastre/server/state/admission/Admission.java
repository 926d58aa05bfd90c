package io.cadastre.server.state.admission;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits requests for the slots of one {@link Limit}. A request within its user's {@link Shares
 * share} is admitted immediately. Any other waits in a bounded queue for a bounded time, and is
 * then refused with BUSY. A freed slot goes to the waiting user who holds the fewest. A twentieth
 * of the slots is a reserve that only operators can use.
 *
 * <p>Thread-safe. Never blocks, and calls no listener while it holds its lock.
 */
public final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);
  private static final int SLOTS_PER_RESERVED = 20;

  /**
   * Receives the outcome of a request, exactly once unless the request is cancelled. It is called
   * on the requesting thread if there is no wait, and otherwise on any thread, so it must only hand
   * the work over.
   */
  public interface Listener {
    /** The slots are held until the permit is released or closed. */
    void admitted(Permit permit);

    void refused(MetadataException busy);
  }

  /**
   * @param slots for all users together, including the reserve
   * @param queueSlots how many slots may be waited for
   * @param maxWaitNanos 0 to refuse instead of queueing
   */
  public record Settings(int slots, int queueSlots, long maxWaitNanos) {
    public static Settings of(Limit limit, Configuration configuration) {
      return new Settings(
          configuration.get(limit.key),
          configuration.get(ConfigKeys.QUEUE_MAX),
          configuration.get(ConfigKeys.QUEUE_TIMEOUT).toNanos());
    }
  }

  private final Limit limit;
  private final Settings settings;
  private final TimeSource time;
  private final Counter queueFull;
  private final Counter timedOut;
  private final Timer waits;

  // Guarded by this.
  private final Shares common;
  private final Shares reserve;
  private final WaitQueue queue;
  private BooleanSupplier paused = () -> false;
  private String pauseReason = "";

  /** Threads inside {@link #admitQueued}: a listener that releases a permit must not recurse. */
  private final Set<Thread> admitting = new HashSet<>();

  public Admission(Limit limit, Settings settings, TimeSource time, Metrics metrics) {
    this.limit = limit;
    this.settings = settings;
    this.time = time;
    int reserved = settings.slots() / SLOTS_PER_RESERVED;
    common = new Shares(settings.slots() - reserved);
    reserve = new Shares(reserved);
    queue = new WaitQueue(settings.queueSlots(), common);
    queueFull = metrics.counter(MetricNames.ADMISSION_REFUSED, limit.label(), "queue_full");
    timedOut = metrics.counter(MetricNames.ADMISSION_REFUSED, limit.label(), "timeout");
    waits = metrics.timer(MetricNames.ADMISSION_WAIT_MICROS, limit.label());
    metrics.gauge(MetricNames.ADMISSION_USED, this::used, limit.label());
    metrics.gauge(MetricNames.ADMISSION_QUEUED, this::queued, limit.label());
    metrics.gauge(MetricNames.ADMISSION_USERS, this::users, limit.label());
  }

  /**
   * Queues all requests but administrative ones while a condition holds. They are admitted by the
   * next {@link #admitQueued} or {@link #sweep} after it has ended.
   *
   * @param condition called under the lock; must not block
   * @param reason for the message of a refusal
   */
  public synchronized void pauseWhile(BooleanSupplier condition, String reason) {
    paused = condition;
    pauseReason = reason;
  }

  private boolean isPaused(User user) {
    return paused.getAsBoolean() && !user.equals(User.ADMINISTRATION);
  }

  /**
   * Requests slots, all or none.
   *
   * @param count at least 1
   * @param timeoutNanos the time that the caller has left. The request waits for at most half of
   *     it, so that the work can still finish, or the caller still learns why it was refused.
   */
  public Permit request(User user, int count, long timeoutNanos, Listener listener) {
    Permit permit = new Permit(this, user, count, listener);
    MetadataException refusal = null;
    synchronized (this) {
      if (queue.has(user) || isPaused(user) || !tryTake(permit)) {
        if (settings.maxWaitNanos() > 0 && queue.hasRoom(permit)) {
          permit.queuedNanos = time.nanoTime();
          permit.deadlineNanos =
              permit.queuedNanos + Math.min(settings.maxWaitNanos(), timeoutNanos / 2);
          queue.add(permit);
          return permit;
        }
        queueFull.inc(count);
        refusal = refusal(user, noRoom());
      }
    }
    if (refusal == null) {
      listener.admitted(permit);
    } else {
      listener.refused(refusal);
    }
    return permit;
  }

  private boolean tryTake(Permit permit) {
    if (common.fitsWhole(permit.user, permit.count)) {
      permit.source = common;
    } else if (permit.user.operator() && reserve.fits(permit.user, permit.count)) {
      permit.source = reserve;
    } else {
      return false;
    }
    permit.source.take(permit.user, permit.count);
    queue.reorder(permit.user);
    return true;
  }

  void release(Permit permit, int count) {
    synchronized (this) {
      if (permit.source == null) {
        return;
      }
      int released = Math.min(count, permit.count);
      permit.source.release(permit.user, released);
      permit.count -= released;
      if (permit.count == 0) {
        permit.source = null;
      }
      if (queue.isEmpty()) {
        return;
      }
      queue.reorder(permit.user);
    }
    admitQueued();
  }

  boolean cancel(Permit permit) {
    synchronized (this) {
      if (!permit.queued) {
        return false;
      }
      queue.remove(permit);
    }
    // A smaller request may have been waiting behind it.
    admitQueued();
    return true;
  }

  void close(Permit permit) {
    if (!cancel(permit)) {
      release(permit, Integer.MAX_VALUE);
    }
  }

  /** Admits the queued requests that may start now. */
  public void admitQueued() {
    Thread thread = Thread.currentThread();
    synchronized (this) {
      if (!admitting.add(thread)) {
        return;
      }
    }
    for (Permit permit = next(thread); permit != null; permit = next(thread)) {
      waits.update(time.nanoTime() - permit.queuedNanos, TimeUnit.NANOSECONDS);
      try {
        permit.listener.admitted(permit);
      } catch (RuntimeException e) {
        // The current thread works for another call, which must not fail because of this one.
        LOG.error("Cannot start a call that was queued", e);
        permit.close();
      }
    }
  }

  /** Takes the slots for the next queued request that fits; null if there is none. */
  private synchronized Permit next(Thread thread) {
    Permit permit =
        queue.first(
            waiting -> !isPaused(waiting.user) && common.fitsWhole(waiting.user, waiting.count),
            waiting -> !isPaused(waiting.user) && reserve.fits(waiting.user, waiting.count));
    if (permit == null) {
      admitting.remove(thread);
      return null;
    }
    queue.remove(permit);
    if (!tryTake(permit)) {
      throw new IllegalStateException("A request that fits was not admitted");
    }
    return permit;
  }

  /** Refuses the requests that have waited too long. Must be called periodically. */
  public void sweep() {
    List<Runnable> refusals = new ArrayList<>();
    synchronized (this) {
      long now = time.nanoTime();
      for (Permit permit : queue.overdue(now)) {
        queue.remove(permit);
        timedOut.inc(permit.count);
        long millis = TimeUnit.NANOSECONDS.toMillis(now - permit.queuedNanos);
        MetadataException busy =
            refusal(permit.user, "no slot became free within " + millis + " ms");
        refusals.add(() -> permit.listener.refused(busy));
      }
    }
    for (Runnable refusal : refusals) {
      try {
        refusal.run();
      } catch (RuntimeException e) {
        LOG.error("Cannot refuse a call that was queued", e);
      }
    }
    admitQueued();
  }

  private String noRoom() {
    return settings.maxWaitNanos() == 0
        ? ConfigKeys.QUEUE_TIMEOUT.name() + " is 0"
        : "its share of the queue (" + ConfigKeys.QUEUE_MAX.name() + ") is full";
  }

  private MetadataException refusal(User user, String why) {
    if (isPaused(user)) {
      return new MetadataException(
          ErrorCode.BUSY,
          "The master delays new requests because "
              + pauseReason
              + ", and "
              + why
              + ". Nothing was done; retry later");
    }
    return new MetadataException(
            ErrorCode.BUSY,
            "The master has too many "
                + limit.what
                + " for "
                + user.text()
                + ", whose share is used up ("
                + held(user)
                + " of the "
                + used()
                + " in use), and "
                + why
                + ". Nothing was done; retry later, send fewer at a time, or raise "
                + limit.key.name())
        .with("limit", settings.slots());
  }

  /** The slots that a user holds. */
  public synchronized int held(User user) {
    return common.held(user) + reserve.held(user);
  }

  /** Of the users who wait, the one who holds the fewest slots. */
  public synchronized Optional<User> neediest() {
    return queue.neediest();
  }

  private synchronized int used() {
    return common.total() + reserve.total();
  }

  private synchronized int queued() {
    return queue.slots();
  }

  private synchronized int users() {
    return common.users();
  }
}
