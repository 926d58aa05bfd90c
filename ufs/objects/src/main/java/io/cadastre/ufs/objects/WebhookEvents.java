package io.cadastre.ufs.objects;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsPath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The notifications that a bucket sends to one mount's webhook. They wait here until they are
 * journaled, and their sender waits with them. The sender repeats whatever gets no response, so
 * this source has no position, and a new leader has no gap. The master limits their memory.
 */
public final class WebhookEvents implements StoreEvents {
  /** No mount has such a realm, so such a change is counted and invalidates nothing. */
  private static final String OUTSIDE = "outside the webhook's mount:";

  private record Delivery(List<ObjectEvent> changes, CompletableFuture<Void> journaled) {}

  /** What a dialect knows about the store that posts to the webhook. */
  public interface Sender {
    /** The mount's root, as its options name it. No I/O. */
    StorePlace root();

    /** The {@link ObjectEvent#bucket} of the mount's events. No I/O. */
    String bucket();

    /** The realm of the mount's place, if this host's configuration can change that of the root. */
    default String foundRealm() {
      return root().realm();
    }

    /**
     * Parses a notification.
     *
     * @throws MetadataException INVALID_ARGUMENT if it is of another form
     */
    Set<ObjectEvent> read(String notification);
  }

  private final Sender sender;
  private final String prefix;
  private String realm;

  // Guarded by this.
  private final Deque<Delivery> waiting = new ArrayDeque<>();
  private boolean closed;

  public WebhookEvents(Sender sender) {
    this.sender = sender;
    this.prefix = sender.root().path();
  }

  @Override
  public String name() {
    String place = sender.root().toString();
    // A name has at most 512 characters.
    return "webhook of "
        + (place.length() <= 400
            ? place
            : place.substring(0, 400) + "..." + Integer.toHexString(place.hashCode()));
  }

  @Override
  public void check(StoreDeadline deadline) {}

  @Override
  public CompletableFuture<Void> push(String notification) {
    List<ObjectEvent> changes =
        sender.read(notification).stream()
            .map(this::withinMount)
            .filter(told -> !told.path().isEmpty() || isAboutEntries(told))
            .toList();
    return changes.isEmpty() ? CompletableFuture.completedFuture(null) : add(changes);
  }

  @Override
  public List<Change> parse(String notification) {
    return sender.read(notification).stream()
        .filter(this::isMounted)
        .map(event -> event.in(realm))
        .toList();
  }

  /** A rename or a delete of a real directory above the mount's root changes the whole mount. */
  private ObjectEvent withinMount(ObjectEvent told) {
    return told.scope() == Scope.SUBTREE && UfsPath.isPrefix(told.path(), prefix)
        ? new ObjectEvent(told.bucket(), prefix, Scope.SUBTREE, false)
        : told;
  }

  private static boolean isAboutEntries(ObjectEvent told) {
    return told.scope() == Scope.ENTRIES || told.scope() == Scope.SUBTREE;
  }

  private synchronized CompletableFuture<Void> add(List<ObjectEvent> changes) {
    if (closed) {
      throw stopped();
    }
    Delivery delivery = new Delivery(changes, new CompletableFuture<>());
    waiting.add(delivery);
    notifyAll();
    return delivery.journaled();
  }

  @Override
  public Batch next(String position, int most, StoreDeadline deadline) {
    if (realm == null) {
      realm = sender.foundRealm();
    }
    Optional<String> gap =
        position.isEmpty() ? Optional.of("the webhook is new") : Optional.empty();
    List<Change> changes = new ArrayList<>();
    int deliveries = 0;
    synchronized (this) {
      if (gap.isEmpty()) {
        awaitDelivery(deadline);
      }
      for (Iterator<Delivery> all = waiting.iterator();
          all.hasNext() && changes.size() < most;
          deliveries++) {
        all.next()
            .changes()
            .forEach(
                told -> changes.add(told.in(isMounted(told) ? realm : OUTSIDE + told.bucket())));
      }
    }
    return new Batch(changes, "receiving", gap, List.of(Integer.toString(deliveries)));
  }

  private void awaitDelivery(StoreDeadline deadline) {
    try {
      while (waiting.isEmpty() && !closed && !deadline.expired()) {
        wait(Math.max(1, deadline.remainingMillis()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UfsException(UfsException.Kind.UNAVAILABLE, "The webhook was stopped", e);
    }
  }

  private boolean isMounted(ObjectEvent told) {
    return told.bucket().equals(sender.bucket())
        && (prefix.isEmpty()
            || told.path().startsWith(prefix + "/")
            || (isAboutEntries(told) && told.path().equals(prefix)));
  }

  @Override
  public void taken(Batch batch, StoreDeadline deadline) {
    remove(Integer.parseInt(batch.receipts().get(0)))
        .forEach(delivery -> delivery.journaled().complete(null));
  }

  private synchronized List<Delivery> remove(int count) {
    List<Delivery> removed = new ArrayList<>();
    while (removed.size() < count && !waiting.isEmpty()) {
      removed.add(waiting.remove());
    }
    return removed;
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    remove(Integer.MAX_VALUE)
        .forEach(delivery -> delivery.journaled().completeExceptionally(stopped()));
  }

  private static MetadataException stopped() {
    return new MetadataException(
        ErrorCode.UNAVAILABLE, "This master has stopped receiving the mount's events");
  }
}
