package io.cadastre.server.sync.event;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.run.UnreportedChanges;
import io.cadastre.server.sync.run.UnreportedChanges.Change;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsPath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether one event source is failing, and when it has recovered. Only a change that a sync
 * has found in the store is evidence against it. Used by the thread of one reader.
 *
 * <p>A recovery invalidates the source's mounts, which costs a full listing. A source that omits
 * only some events would repeat that forever, so each relapse doubles the time for which it must be
 * without fault.
 *
 * <p>After the allowed delay, it searches the log of store changes for a report of the changed
 * path, or of a path above or below it. Without one, the source is failing. The journaled state
 * includes the newest change that is still waiting, so the next leader can judge it.
 */
final class SourceMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(SourceMonitor.class);
  private static final long RELAPSE_MILLIS = TimeUnit.DAYS.toMillis(1);
  private static final int MAX_DOUBLINGS = 9;

  private final UnreportedChanges unreported;
  private final SyncRules rules;
  private final long delayMillis;

  /**
   * Since when more events have been waiting after each read; 0 if none were after the last one.
   */
  private long behindMillis;

  /** Since when only changes that wait for their events have prevented a recovery; 0 otherwise. */
  private long readyMillis;

  SourceMonitor(UnreportedChanges unreported, SyncRules rules, Duration maxDelay) {
    this.rules = rules;

    this.unreported = unreported;
    this.delayMillis = maxDelay.toMillis();
  }

  /** The longest allowed time between two calls of {@link #update}. */
  long pauseMillis() {
    return delayMillis / 4;
  }

  /** Takes over the change that still waited for its event under the previous leader. */
  void resume(AppliedView view, PutEventSource row) {
    if (!row.getSuspectPath().isEmpty()) {
      NamespacePath path = NamespacePath.of(row.getSuspectPath());
      view.mounts()
          .resolve(path)
          .map(found -> found.mount().mountId())
          .filter(EventRows.mountIds(row)::contains)
          .ifPresent(id ->
              unreported.add(id, new Change(path, row.getSuspectIndex(), row.getSuspectMillis())));
    }
  }

  /** Whether a source that cannot be read has been so for too long. */
  boolean isInterrupted(PutEventSource.Builder row, long nowMillis) {
    return nowMillis - row.getProblemMillis() >= delayMillis;
  }

  /**
   * Judges the source after a read.
   *
   * @param batch the changes that it has just reported, which are not journaled yet
   * @param isBehind whether more events are waiting, which may report what syncs have found. That
   *     excuses the source only for its delay
   * @return discards the evidence that was judged. Run it once the row is journaled
   */
  Runnable update(
      AppliedView view,
      PutEventSource.Builder row,
      Set<StoreChanged> batch,
      boolean isBehind,
      long nowMillis) {
    List<Runnable> judged = new ArrayList<>();
    behindMillis = !isBehind ? 0 : behindMillis == 0 ? nowMillis : behindMillis;
    boolean isExcused = isBehind && nowMillis - behindMillis < delayMillis;
    List<MountPoint> mounts =
        EventRows.mountIds(row).stream().flatMap(id -> view.mounts().byId(id).stream()).toList();
    keepNewest(row, mounts, isExcused ? Long.MIN_VALUE : nowMillis - delayMillis);
    List<Change> missed = new ArrayList<>();
    for (MountPoint mount : isExcused ? List.<MountPoint>of() : mounts) {
      missed.addAll(overdue(view, mount, batch, nowMillis, judged));
    }
    if (!missed.isEmpty()) {
      row.setMissed(row.getMissed() + missed.size());
      fail(
          row,
          "a sync has found a change that no event reported within "
              + DurationType.text(delayMillis),
          missed.stream().mapToLong(Change::millis).max().orElseThrow());
    }
    if (hasRecovered(row, mounts, isExcused, nowMillis)) {
      LOG.info("The event source {} has recovered", row.getName());
      row.clearFailure()
          .setGaps(row.getGaps() + 1)
          .setGapReason("the source was failing")
          .setGapPending(true)
          .setGapMillis(0);
    }
    return () -> judged.forEach(Runnable::run);
  }

  /**
   * A change that still waits for its event may be another loss. A busy source always has some, so
   * it recovers once those from the end of its probation have been judged.
   */
  private boolean hasRecovered(
      PutEventSource.Builder row, List<MountPoint> mounts, boolean isExcused, long nowMillis) {
    long probation = delayMillis + (delayMillis << Math.min(row.getRelapses(), MAX_DOUBLINGS));
    boolean isReady =
        !row.getFailure().isEmpty()
            && row.getDeliveredMillis() > row.getEvidenceMillis()
            && nowMillis - row.getEvidenceMillis() >= probation;
    readyMillis = !isReady ? 0 : readyMillis == 0 ? nowMillis : readyMillis;
    return isReady
        && !isExcused
        && !row.getGapPending()
        && (nowMillis - readyMillis >= delayMillis
            || mounts.stream()
                .noneMatch(mount -> unreported.hasAny(mount.mountId(), Long.MAX_VALUE)));
  }

  /** If the source has stopped, no event explains the newest change. */
  private void keepNewest(PutEventSource.Builder row, List<MountPoint> mounts, long afterMillis) {
    row.clearSuspectPath().clearSuspectIndex().clearSuspectMillis();
    mounts.stream()
        .flatMap(mount -> unreported.of(mount.mountId()).stream())
        .filter(change -> change.millis() > afterMillis && change.minMtimeMillis() == 0)
        .max(Comparator.comparingLong(Change::stateIndex))
        .ifPresent(change ->
            row.setSuspectPath(change.path().toString())
                .setSuspectIndex(change.stateIndex())
                .setSuspectMillis(change.millis()));
  }

  /** Records evidence from this time that the source loses changes. */
  private void fail(PutEventSource.Builder row, String reason, long millis) {
    if (row.getFailure().isEmpty()) {
      LOG.warn("The event source {} is failing: {}", row.getName(), reason);
      boolean again =
          row.getEvidenceMillis() > 0 && millis - row.getEvidenceMillis() < RELAPSE_MILLIS;
      row.setRelapses(again ? row.getRelapses() + 1 : 0);
    }
    row.setFailure(reason).setEvidenceMillis(Math.max(millis, row.getEvidenceMillis()));
  }

  /**
   * The changes of a mount whose events are overdue.
   *
   * @param judged gets the removal of those, and of the changes that were reported after all
   */
  private List<Change> overdue(
      AppliedView view,
      MountPoint mount,
      Set<StoreChanged> batch,
      long nowMillis,
      List<Runnable> judged) {
    long overdueMillis = nowMillis - delayMillis;
    if (!unreported.hasAny(mount.mountId(), overdueMillis)) {
      return List.of();
    }
    List<Change> found = unreported.of(mount.mountId());
    Set<Change> open = withoutEvents(view, mount, found, batch, true);
    // A file that was written and deleted since its directory's listing may have been undeleted.
    List<Change> sinceListing =
        open.stream()
            .filter(change -> change.millis() <= overdueMillis && needsEvent(view, change))
            .map(change ->
                new Change(
                    change.path(),
                    Math.max(change.listedIndex(), view.changesFrom() - 1),
                    change.millis()))
            .toList();
    List<Change> missed = List.copyOf(withoutEvents(view, mount, sinceListing, batch, false));
    missed.stream()
        .findFirst()
        .ifPresent(change -> LOG.info("No event has reported the change of {}", change.path()));
    List<Change> settled =
        found.stream()
            .filter(change -> change.millis() <= overdueMillis || !open.contains(change))
            .toList();
    judged.add(() -> unreported.remove(mount.mountId(), settled));
    if (found.stream().anyMatch(change -> !isInLog(view, change))) {
      LOG.warn(
          "The change log holds less than {}, so the events of {} cannot be verified; raise its limit",
          DurationType.text(delayMillis),
          mount.path());
    }
    return missed;
  }

  private boolean needsEvent(AppliedView view, Change change) {
    return change.minMtimeMillis() == 0
        || rules
            .directory(view, change.path())
            .filter(found -> view.totals(found.id()).maxMtimeMillis() >= change.minMtimeMillis())
            .isPresent();
  }

  /**
   * Any later report of the path, or of a path below it, explains a change.
   *
   * @param fromAbove whether a report of a path above it does too
   */
  private static Set<Change> withoutEvents(
      AppliedView view,
      MountPoint mount,
      List<Change> found,
      Set<StoreChanged> batch,
      boolean fromAbove) {
    PutMount stored = view.storedMount(mount.mountId());
    StorePlace root = new StorePlace(stored.getPlaceRealm(), stored.getPlacePath());
    NavigableMap<String, Change> open = new TreeMap<>();
    // Without its part of the log, a change proves nothing.
    found.stream()
        .filter(change -> isInLog(view, change))
        .forEach(change ->
            open.put(root.resolve(change.path().relativeTo(mount.path())).path(), change));
    long from =
        open.values().stream().mapToLong(Change::stateIndex).min().orElse(view.stateIndex());
    try (RowCursor rows = view.scan(Family.CHANGES, KeyLayout.change(from + 1, 0), null)) {
      for (; rows.valid() && !open.isEmpty(); rows.next()) {
        explain(
            open,
            root,
            StoreChanged.parseFrom(rows.value()),
            KeyLayout.idOf(rows.key()),
            fromAbove);
      }
    } catch (InvalidProtocolBufferException e) {
      throw InvalidationWriter.corrupt(e);
    }
    batch.forEach(report -> explain(open, root, report, Long.MAX_VALUE, fromAbove));
    return new LinkedHashSet<>(open.values());
  }

  private static boolean isInLog(AppliedView view, Change change) {
    return change.stateIndex() >= view.changesFrom() - 1;
  }

  /** Removes the changes that a report at this state index explains. */
  private static void explain(
      NavigableMap<String, Change> open,
      StorePlace root,
      StoreChanged report,
      long index,
      boolean fromAbove) {
    if (report.getRealm().equals(root.realm())) {
      Predicate<Change> isEarlier = change -> change.stateIndex() < index;
      String path = report.getPath();
      if (fromAbove) {
        (path.isEmpty() ? open : open.subMap(path + '/', path + (char) ('/' + 1)))
            .values()
            .removeIf(isEarlier);
      }
      for (String above = path; !above.isEmpty(); above = UfsPath.parent(above)) {
        open.computeIfPresent(above, (key, change) -> isEarlier.test(change) ? null : change);
      }
    }
  }
}
