package io.cadastre.server.sync.event;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.ufs.spi.StoreEvents.Change;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StorePlace;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The files of one source whose writes have {@linkplain Scope#STARTED only started}. Each is
 * invalidated again at growing intervals, until it has contents that have stopped changing, or has
 * contents after another event. Used by the thread of one reader.
 */
final class UnfinishedWrites {
  /** Beyond this, the oldest write gets a last lookup. */
  private static final int MAX_WRITES = 10_000;

  private static final Backoff INTERVALS =
      Backoff.of(Duration.ofSeconds(2), Duration.ofMinutes(10));

  /** About four hours. A file that is meant to be empty costs this many lookups. */
  private static final int MAX_LOOKUPS = 32;

  /**
   * A writer may pause between flushes, so an unchanged file gets this interval of a minute, and
   * one more lookup.
   */
  private static final int PAUSE_LOOKUPS = 5;

  private static final long SCAN_MILLIS = 1_000;

  /**
   * @param index its newest invalidation is in the log after this state index
   * @param fingerprint the file's before that invalidation; empty if it had no contents
   * @param closed whether another event has followed, which may be a late one of an earlier write
   */
  private record Write(
      long index, long dueMillis, int lookups, String fingerprint, boolean closed) {}

  private final Freshness freshness;
  private final MountedPlaces places;

  /** Oldest first. */
  private final Map<StorePlace, Write> writes = new LinkedHashMap<>();

  /** To be invalidated with the next batch. */
  private final Set<StorePlace> due = new LinkedHashSet<>();

  private boolean resumed;
  private long scannedMillis;
  private long oldestIndex;

  UnfinishedWrites(Freshness freshness, MountedPlaces places) {
    this.freshness = freshness;
    this.places = places;
  }

  /** The longest allowed time between two calls of {@link #update}. */
  long pauseMillis() {
    return writes.isEmpty() && resumed ? Long.MAX_VALUE : SCAN_MILLIS;
  }

  /** Takes the events of a batch, and returns the invalidations to journal with it. */
  Set<StoreChanged> update(
      AppliedView view, PutEventSource.Builder row, List<Change> events, long nowMillis) {
    if (!resumed && row.getUnfinishedIndex() > 0) {
      resume(view, row.getUnfinishedIndex(), nowMillis);
    }
    resumed = true;
    for (Change event : events) {
      if (event.scope() == Scope.STARTED && !places.paths(view, event.place()).isEmpty()) {
        add(event.place(), view.stateIndex(), nowMillis);
      } else if (event.scope() == Scope.ENTRY) {
        writes.computeIfPresent(
            event.place(),
            (place, write) ->
                new Write(write.index(), nowMillis + INTERVALS.millis(0), 0, "", true));
      }
    }
    if (Math.abs(nowMillis - scannedMillis) >= SCAN_MILLIS) {
      scannedMillis = nowMillis;
      List.copyOf(writes.keySet())
          .forEach(place ->
              writes.compute(
                  place,
                  (key, write) ->
                      write.dueMillis() > nowMillis ? write : next(view, place, write, nowMillis)));
      oldestIndex = writes.values().stream().mapToLong(Write::index).min().orElse(0);
    }
    row.setUnfinishedIndex(oldestIndex);
    return places.changes(view, due.stream().map(place -> new Change(place, Scope.ENTRY)).toList());
  }

  /** The result of the last {@link #update} is journaled. */
  void journaled() {
    due.clear();
  }

  private void add(StorePlace place, long index, long nowMillis) {
    writes.put(place, new Write(index, nowMillis + INTERVALS.millis(0), 0, "", false));
    oldestIndex = oldestIndex == 0 ? index : oldestIndex;
    if (writes.size() > MAX_WRITES) {
      StorePlace oldest = writes.keySet().iterator().next();
      writes.remove(oldest);
      if (due.size() < MAX_WRITES) {
        due.add(oldest);
      }
    }
  }

  /** Null if the write has ended. */
  private Write next(AppliedView view, StorePlace place, Write write, long nowMillis) {
    Optional<String> contents = contents(view, place);
    boolean isUnchanged =
        !write.fingerprint().isEmpty() && contents.equals(Optional.of(write.fingerprint()));
    boolean hasEnded =
        write.closed() && (!contents.orElse("").isEmpty() || write.lookups() > 2 * PAUSE_LOOKUPS);
    if (contents.isEmpty()
        || hasEnded
        || write.lookups() == MAX_LOOKUPS
        || (isUnchanged && write.lookups() > PAUSE_LOOKUPS)) {
      return null;
    }
    due.add(place);
    // A closed file is probably meant to be empty, so its intervals grow faster.
    int lookups =
        Math.max(write.lookups() + (write.closed() ? 3 : 1), isUnchanged ? PAUSE_LOOKUPS : 0);
    return new Write(
        view.stateIndex(),
        nowMillis + INTERVALS.millis(lookups),
        lookups,
        contents.get(),
        write.closed());
  }

  /**
   * The fingerprint of a file with contents. It is blank if the file is empty, or is not synced
   * yet. Absent if there is no such file.
   */
  private Optional<String> contents(AppliedView view, StorePlace place) {
    List<NamespacePath> paths = places.paths(view, place);
    List<NamespacePath> synced =
        paths.stream().filter(path -> freshness.isAnswered(view, path)).toList();
    if (synced.isEmpty()) {
      return paths.stream().findAny().map(path -> "");
    }
    return synced.stream()
        .flatMap(path -> freshness.rules().resolve(view, path).stream())
        .filter(found -> found.exists() && !InodeRow.isDirectory(found.row()))
        .map(found -> found.body().getSize() == 0 ? "" : found.body().getFingerprint())
        .min(Comparator.naturalOrder());
  }

  /** The log does not say which events were starts, so this takes each file that may be empty. */
  private void resume(AppliedView view, long index, long nowMillis) {
    try (RowCursor rows = view.scan(Family.CHANGES, KeyLayout.change(index + 1, 0), null)) {
      for (; rows.valid(); rows.next()) {
        StoreChanged change = StoreChanged.parseFrom(rows.value());
        StorePlace place = new StorePlace(change.getRealm(), change.getPath());
        if (!change.getBelow()
            && places.isOfSource(place)
            && contents(view, place).filter(String::isEmpty).isPresent()) {
          add(place, index, nowMillis);
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw InvalidationWriter.corrupt(e);
    }
  }
}
