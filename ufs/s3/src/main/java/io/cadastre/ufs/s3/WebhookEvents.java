package io.cadastre.ufs.s3;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The notifications that a bucket sends to one mount's webhook. They wait here until they are
 * journaled, and their sender waits with them. The sender repeats whatever gets no response, so
 * this source has no position, and a new leader has no gap. The master limits their memory.
 */
final class WebhookEvents implements StoreEvents {
  /** No mount has this endpoint, so such a change is counted and invalidates nothing. */
  private static final String OUTSIDE = "outside the webhook's mount";

  private record Delivery(List<Notification.Told> changes, CompletableFuture<Void> journaled) {}

  private final UfsLocation location;
  private final String prefix;
  private final S3Options options;
  private String endpoint;

  // Guarded by this.
  private final Deque<Delivery> waiting = new ArrayDeque<>();
  private boolean closed;

  WebhookEvents(UfsLocation location, S3Options options) {
    this.location = location;
    this.prefix = StorePlace.trimmed(location.path());
    this.options = options;
  }

  /**
   * Whether the settings enable a webhook. The master checks its secrets.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  static boolean isEnabled(UfsSettings settings) {
    boolean enabled = settings.option(MountOption.WEBHOOK_SECRET).isPresent();
    if (enabled && settings.option(QueueOptions.QUEUE).isPresent()) {
      throw MetadataException.invalid(
          "option " + MountOption.WEBHOOK_SECRET, "cannot be combined with " + QueueOptions.QUEUE);
    }
    return enabled;
  }

  @Override
  public String name() {
    String place =
        new StorePlace(
                BucketIdentity.realm(BucketIdentity.endpoint(options), location.authority()),
                prefix)
            .toString();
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
    List<Notification.Told> changes;
    try {
      changes =
          Notification.read(notification).stream()
              .filter(told -> !told.path().isEmpty() || told.scope() == Scope.ENTRIES)
              .toList();
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid(
          "body", "expected an S3 event notification, but " + e.getMessage());
    }
    return changes.isEmpty() ? CompletableFuture.completedFuture(null) : add(changes);
  }

  private synchronized CompletableFuture<Void> add(List<Notification.Told> changes) {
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
    if (endpoint == null) {
      endpoint = BucketIdentity.foundEndpoint(options);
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
            .forEach(told -> changes.add(told.at(isMounted(told) ? endpoint : OUTSIDE)));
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

  private boolean isMounted(Notification.Told told) {
    return told.bucket().equals(location.authority())
        && (prefix.isEmpty()
            || told.path().startsWith(prefix + "/")
            || (told.scope() == Scope.ENTRIES && told.path().equals(prefix)));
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
