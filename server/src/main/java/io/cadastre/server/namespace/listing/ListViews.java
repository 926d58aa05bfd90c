package io.cadastre.server.namespace.listing;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Limit;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * The views that listings hold. A view keeps old versions of rows alive, so their number and their
 * lifetime are bounded. An open listing holds a slot of its user's share. The view of an
 * interrupted listing holds none: it is kept for resuming only while there is room. A listing whose
 * client has stopped reading loses its view when others wait for one. Thread-safe.
 *
 * <p>A listing takes its slot after its sync, so one that waits for a slow store occupies none.
 */
public final class ListViews implements AutoCloseable {
  private static final Runnable NOBODY = () -> {};

  /** After this time without a page, a listing gives way to a user who holds fewer views. */
  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** More than a master can open in that time. */
  private static final long IDS_PER_MILLISECOND = 1 << 16;

  private final Admission slots;
  private final int max;
  private final long idleNanos;
  private final long lifeNanos;
  private final TimeSource time;
  private final Map<Long, Lease> leases = new HashMap<>();
  private long nextId;
  private long expired;
  private boolean closed;
  private final LongAdder sent = new LongAdder();

  public ListViews(
      Admission.Settings limit, Duration idle, Duration life, TimeSource time, Metrics metrics) {
    this.slots = new Admission(Limit.VIEWS, limit, time, metrics);
    this.max = limit.slots();
    this.idleNanos = idle.toNanos();
    this.lifeNanos = life.toNanos();
    this.time = time;
    // A token from before a restart must not name a view of this process.
    this.nextId = 1 + time.wallMillis() * IDS_PER_MILLISECOND;
  }

  /** A view that a listing holds. Used by one listing at a time. */
  public static final class Lease {
    private final long id;
    private final AppliedView view;
    private final long openedNanos;
    private volatile long usedNanos;
    private volatile boolean revoked;

    /** The slot of the latest listing; closed unless the view is in use. Null if unregistered. */
    private Permit slot;

    private boolean inUse;
    private Runnable overdue = NOBODY;

    private Lease(long id, AppliedView view, long openedNanos) {
      this.id = id;
      this.view = view;
      this.openedNanos = openedNanos;
    }

    /**
     * Reads rows of the view. A master that stops closes all leases, and then waits for this reader
     * before it closes RocksDB.
     *
     * @throws MetadataException UNAVAILABLE if the view is closed
     */
    <T> T read(Supplier<T> reader) {
      if (!view.retain()) {
        throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
      }
      try {
        return reader.get();
      } finally {
        view.close();
      }
    }

    public long id() {
      return id;
    }

    public AppliedView view() {
      return view;
    }
  }

  /** Waits for a slot in the user's share; fails with BUSY. May complete on any thread. */
  CompletableFuture<Permit> admit(User user, long deadlineNanos) {
    CompletableFuture<Permit> slot = new CompletableFuture<>();
    slots.request(
        user,
        1,
        deadlineNanos - time.nanoTime(),
        new Admission.Listener() {
          @Override
          public void admitted(Permit permit) {
            slot.complete(permit);
          }

          @Override
          public void refused(MetadataException busy) {
            slot.completeExceptionally(busy);
          }
        });
    return slot;
  }

  /** A lease on a view that its caller closes before it returns. It needs no slot. */
  Lease unregistered(AppliedView view) {
    return new Lease(0, view, time.nanoTime());
  }

  /**
   * Takes over a view and a slot for a listing.
   *
   * @throws MetadataException UNAVAILABLE after {@link #close}, which nothing would follow to
   *     release the view
   */
  synchronized Lease open(AppliedView view, Permit slot) {
    if (closed) {
      view.close();
      throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
    }
    if (leases.size() >= max) {
      evictUnused();
    }
    Lease lease = new Lease(nextId++, view, time.nanoTime());
    leases.put(lease.id, lease);
    return use(lease, slot);
  }

  private Lease use(Lease lease, Permit slot) {
    lease.slot = slot;
    lease.inUse = true;
    lease.usedNanos = time.nanoTime();
    return lease;
  }

  /** There is always an unused view here, because there are no more slots than views. */
  private void evictUnused() {
    ofGreediestUser(leases.values().stream().filter(lease -> !lease.inUse).toList())
        .ifPresent(this::drop);
  }

  /** The least recently used view of the user who has the most among these. */
  private static Optional<Lease> ofGreediestUser(List<Lease> candidates) {
    Map<User, Integer> counts = new HashMap<>();
    candidates.forEach(lease -> counts.merge(lease.slot.user(), 1, Integer::sum));
    return candidates.stream()
        .min(
            Comparator.<Lease>comparingInt(lease -> -counts.get(lease.slot.user()))
                .thenComparingLong(lease -> lease.usedNanos));
  }

  private void drop(Lease lease) {
    leases.remove(lease.id);
    lease.view.close();
    expired++;
  }

  /** Takes over a slot to resume with an earlier view; empty if that is gone or in use. */
  synchronized Optional<Lease> resume(long id, Permit slot) {
    Lease lease = leases.get(id);
    if (lease == null || lease.inUse || isOver(lease, time.nanoTime())) {
      return Optional.empty();
    }
    return Optional.of(use(lease, slot));
  }

  /** Whether a listing may continue with its view. */
  boolean isLive(Lease lease) {
    return isLive(lease, time.nanoTime());
  }

  private boolean isLive(Lease lease, long now) {
    return !lease.revoked && now - lease.openedNanos < lifeNanos;
  }

  void checkLive(Lease lease) {
    if (lease.revoked) {
      throw new MetadataException(
          ErrorCode.VIEW_EXPIRED,
          "The client stopped reading this listing while other listings were waiting for a view;"
              + " resume or restart the listing, or raise "
              + ConfigKeys.LIST_VIEWS_MAX.name());
    }
    if (!isLive(lease)) {
      throw new MetadataException(
          ErrorCode.VIEW_EXPIRED,
          "The listing exceeded the time limit for holding a consistent view; resume or restart"
              + " the listing, or raise "
              + ConfigKeys.LIST_VIEW_LIFE.name());
    }
  }

  /** The listener that {@link #sweep} calls while the view is in use but no longer live. */
  synchronized void onOverdue(Lease lease, Runnable listener) {
    lease.overdue = listener;
  }

  /** Frees the slot. Closes the view if the listing is complete, and else keeps it for resuming. */
  void release(Lease lease, boolean complete) {
    if (lease.slot == null) {
      return;
    }
    Permit slot;
    synchronized (this) {
      if (leases.get(lease.id) != lease) {
        return;
      }
      slot = lease.slot;
      lease.inUse = false;
      lease.overdue = NOBODY;
      lease.usedNanos = time.nanoTime();
      if (complete) {
        leases.remove(lease.id);
        lease.view.close();
      }
    }
    slot.close();
  }

  /**
   * Closes unused views, refuses listings that have waited too long, and notifies the listings
   * whose view has expired: one whose client has stopped reading would not notice by itself. Must
   * be called many times a second, because each call frees at most one slot for those who wait.
   */
  public void sweep() {
    slots.neediest().ifPresent(this::revokeStalled);
    // Without the lock: a listing may release its view immediately.
    overdue().forEach(Runnable::run);
    dropUnused();
    slots.sweep();
  }

  private synchronized void revokeStalled(User waiting) {
    long now = time.nanoTime();
    // Taking a view from a user with just one more would only swap their roles.
    int fair = slots.held(waiting) + 1;
    List<Lease> stalled =
        leases.values().stream()
            .filter(lease -> lease.inUse && !lease.revoked)
            .filter(lease ->
                now - lease.usedNanos
                    >= (slots.held(lease.slot.user()) > fair ? STALL_NANOS : idleNanos))
            .toList();
    ofGreediestUser(stalled).ifPresent(lease -> lease.revoked = true);
  }

  private synchronized List<Runnable> overdue() {
    long now = time.nanoTime();
    return leases.values().stream()
        .filter(lease -> lease.inUse && !isLive(lease, now))
        .map(lease -> lease.overdue)
        .toList();
  }

  private synchronized void dropUnused() {
    long now = time.nanoTime();
    leases.values().stream()
        .filter(lease -> !lease.inUse && isOver(lease, now))
        .toList()
        .forEach(this::drop);
  }

  private boolean isOver(Lease lease, long now) {
    return now - lease.usedNanos >= idleNanos || !isLive(lease, now);
  }

  public synchronized int size() {
    return leases.size();
  }

  /** A page with this many entries was built from the view. */
  void sent(Lease lease, long entries) {
    lease.usedNanos = time.nanoTime();
    sent.add(entries);
  }

  /** Entries in all pages so far. */
  public long entriesSent() {
    return sent.sum();
  }

  /** Views closed because they were idle, old, or in the way. */
  public synchronized long expired() {
    return expired;
  }

  @Override
  public synchronized void close() {
    closed = true;
    leases.values().forEach(lease -> lease.view.close());
    leases.clear();
  }
}
