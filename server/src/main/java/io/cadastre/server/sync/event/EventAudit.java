package io.cadastre.server.sync.event;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically compares mounts with their stores, and changes nothing itself. {@link SourceMonitor}
 * learns of its differences as from any other sync. Used by the thread of one reader.
 */
final class EventAudit {
  private static final Logger LOG = LoggerFactory.getLogger(EventAudit.class);

  private final SyncService sync;
  private final long intervalMillis;
  private final List<MountPoint> mounts;
  private final List<Loads.Load> runs = new ArrayList<>();
  private AuditFindings found;
  private long beganMillis;
  private long endedMillis;

  /**
   * @param interval between comparisons; 0 disables them
   */
  EventAudit(SyncService sync, Duration interval, List<MountPoint> mounts) {
    this.sync = sync;
    this.intervalMillis = interval.toMillis();
    this.mounts = mounts;
  }

  /** The longest allowed time between two calls of {@link #missed}. */
  long pauseMillis() {
    return intervalMillis == 0 ? Long.MAX_VALUE : Math.max(10, intervalMillis / 4);
  }

  /**
   * Begins, continues or ends a comparison.
   *
   * @param comparedMillis when the last one ended
   * @return what was missed, if one has ended now
   */
  Optional<AuditFindings.Result> missed(Leadership leadership, long comparedMillis) {
    long now = leadership.clock().millis();
    if (runs.isEmpty()) {
      if (intervalMillis > 0 && comparedMillis > 0 && now - comparedMillis >= intervalMillis) {
        begin(leadership, now);
      }
      return Optional.empty();
    }
    if (found.overflowed()) {
      cancel();
    }
    if (!runs.stream().allMatch(run -> run.done().isDone())) {
      return Optional.empty();
    }
    endedMillis = endedMillis == 0 ? leadership.clock().millis() : endedMillis;
    // The monitor would take the invalidation of a difference for its event.
    if (mounts.stream()
        .anyMatch(mount -> sync.unreported(leadership).hasAny(mount.mountId(), endedMillis))) {
      return Optional.empty();
    }
    return Optional.of(end());
  }

  private void begin(Leadership leadership, long now) {
    found = new AuditFindings(leadership, sync);
    beganMillis = now;
    endedMillis = 0;
    for (MountPoint mount : mounts) {
      try {
        runs.add(sync.loads().audit(leadership, mount.path(), found));
      } catch (MetadataException e) {
        LOG.info("Cannot compare {} with its store: {}", mount.path(), e.getMessage());
      }
    }
  }

  private AuditFindings.Result end() {
    for (Loads.Load run : runs) {
      if (run.progress().isBlocked()) {
        LOG.warn("The event audit is incomplete: {}", run.progress().firstFailure());
      }
    }
    AuditFindings.Result result = found.result();
    LOG.info(
        "The event audit took {} ms and found {} changes that no event had reported{}",
        endedMillis - beganMillis,
        result.changes().size(),
        result.everything() ? "; invalidating its mounts entirely" : "");
    runs.clear();
    found.discard();
    found = null;
    return result;
  }

  void close() {
    cancel();
    if (found != null) {
      found.discard();
    }
  }

  private void cancel() {
    runs.forEach(run -> run.progress().cancel());
  }
}
