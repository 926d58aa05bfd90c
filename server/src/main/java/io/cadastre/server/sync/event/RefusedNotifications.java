package io.cadastre.server.sync.event;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.trigger.SampleRuns.Sample;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StoreEvents;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows up the notifications that a webhook has refused. Anyone can send one, so it causes only a
 * warning and, at a limited rate, a lookup of the path that it names. If that finds a change,
 * {@link SourceMonitor} learns of it as from any other sync. Used by the thread of one reader,
 * except for {@link #add}.
 */
final class RefusedNotifications {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedNotifications.class);

  /**
   * A warning ends this many periods after the last refusal, which outlasts the judgment of its
   * change.
   */
  private static final int WARNING_PERIODS = 20;

  /** The changes of one notification that are searched for a loaded path. */
  private static final int MAX_CHANGES = 100;

  /** The refusals since the last delivery. */
  private record Refusals(String reason, long firstMillis, long lastMillis) {}

  private final SyncService sync;
  private final MountedPlaces places;
  private final long periodMillis;
  private final AtomicReference<Refusals> refusals = new AtomicReference<>();
  private final AtomicReference<String> unchecked = new AtomicReference<>();
  private long checkedMillis;

  /**
   * @param periodMillis the minimum time between two lookups
   */
  RefusedNotifications(SyncService sync, MountedPlaces places, long periodMillis) {
    this.sync = sync;
    this.places = places;
    this.periodMillis = periodMillis;
  }

  /** Thread-safe. */
  void add(String reason, String notification, long nowMillis) {
    refusals.updateAndGet(known ->
        new Refusals(
            reason, isRecent(known, nowMillis) ? known.firstMillis() : nowMillis, nowMillis));
    unchecked.set(notification);
  }

  private boolean isRecent(Refusals known, long nowMillis) {
    return known != null && nowMillis - known.lastMillis() < WARNING_PERIODS * periodMillis;
  }

  /** The webhook has accepted a notification. */
  void delivered() {
    refusals.set(null);
  }

  /** Waits for one period, because a sender retries within seconds. */
  Optional<String> warning(long nowMillis) {
    return Optional.ofNullable(refusals.get())
        .filter(
            known -> isRecent(known, nowMillis) && nowMillis - known.firstMillis() >= periodMillis)
        .map(known -> "notifications are refused: " + known.reason());
  }

  /** Starts a lookup for the newest notification, if one is due. */
  void check(Leadership leadership, AppliedView view, StoreEvents events, long nowMillis) {
    if (Math.abs(nowMillis - checkedMillis) < periodMillis || unchecked.get() == null) {
      return;
    }
    checkedMillis = nowMillis;
    Freshness freshness = sync.freshness(leadership);
    try {
      events.parse(unchecked.getAndSet(null)).stream()
          .limit(MAX_CHANGES)
          .flatMap(change -> places.paths(view, change.place()).stream())
          .map(path -> inKnownDirectory(freshness, view, path))
          .filter(path -> freshness.isAnswered(view, path))
          .findFirst()
          .ifPresent(path -> {
            var unused =
                sync.samples()
                    .start(
                        leadership,
                        view.mounts().resolve(path).orElseThrow().mount(),
                        new Sample(path, SyncDepth.SELF),
                        1);
          });
    } catch (MetadataException e) {
      LOG.debug("Cannot check a refused notification: {}", e.getMessage());
    }
  }

  private static NamespacePath inKnownDirectory(
      Freshness freshness, AppliedView view, NamespacePath path) {
    NamespacePath first = path;
    while (!first.isRoot() && freshness.rules().directory(view, first.parent()).isEmpty()) {
      first = first.parent();
    }
    return first;
  }
}
