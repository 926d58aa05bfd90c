package io.cadastre.server.sync.freshness;

import com.codahale.metrics.Counter;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.KeyRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.server.transaction.Leadership;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects marks and journals them together, at the latest after {@code
 * cadastre.master.metadata.sync.mark.delay}. A mark that is lost in a failover only causes an extra
 * sync. Thread-safe; belongs to one leadership.
 */
public final class MarkBuffer {
  private static final Logger LOG = LoggerFactory.getLogger(MarkBuffer.class);
  private static final int MAX_MARKS = 50_000;
  private static final int RECORDS_PER_OPERATION = 4_000;

  private final Leadership leadership;
  private final Counter journaled;
  // Changed under this object's lock. Every read of a mount looks marks up, and takes no lock: a
  // mark enters `underWay` before it leaves `waiting`, and lookups check in the opposite order.
  private final Map<Key, Mark> waiting = new ConcurrentHashMap<>();
  // Removed without the lock, by the thread that completes the append.
  private final Map<Key, Mark> underWay = new ConcurrentHashMap<>();
  // The state index of the last applied marks, set before they leave `underWay`.
  private volatile long appliedIndex;

  /**
   * Identifies a buffered mark.
   *
   * @param inodeId the marked inode; for an ENTRY mark, the entry's directory
   * @param depth SELF marks are keyed by inode, like the other depths
   * @param name for an ENTRY mark, the name of the invalid entry; otherwise empty
   */
  private record Key(long inodeId, PutSyncMark.Depth depth, String name) {
    Key(long inodeId, PutSyncMark.Depth depth) {
      this(inodeId, depth, "");
    }
  }

  /**
   * A mark: the cluster time and state index before the first request to the store.
   *
   * @param completeIndex of an ALL mark, the index up to which it covers arrivals; else 0
   * @param keys of a KEYS mark; otherwise null
   */
  record Mark(
      long millis, long index, long completeIndex, long parentId, String name, KeyMark keys) {
    Mark(long millis, long index, long completeIndex, long parentId, String name) {
      this(millis, index, completeIndex, parentId, name, null);
    }
  }

  /**
   * @param journaled counts marks that were journaled
   */
  public MarkBuffer(Leadership leadership, Counter journaled) {
    this.leadership = leadership;
    this.journaled = journaled;
  }

  /** The number of marks that are buffered or in flight. */
  public synchronized int waiting() {
    return waiting.size() + underWay.size();
  }

  Leadership leadership() {
    return leadership;
  }

  public synchronized void self(long parentId, String name, long inodeId, long millis, long index) {
    put(new Key(inodeId, PutSyncMark.Depth.SELF), new Mark(millis, index, 0, parentId, name));
  }

  public synchronized void directory(
      long directoryId, PutSyncMark.Depth depth, long millis, long index, long completeIndex) {
    put(new Key(directoryId, depth), new Mark(millis, index, completeIndex, 0, ""));
  }

  /**
   * Drops a key mark that disagrees with that of an overlapping listing, because it may hold the
   * older response.
   */
  public synchronized void keys(long directoryId, KeyMark keys) {
    KeyMark other = keyMark(directoryId);
    if (other.getAppliedIndex() >= keys.getStateIndex()
        && (other.getInexact() != keys.getInexact()
            || !other.getMarker().equals(keys.getMarker()))) {
      return;
    }
    put(
        new Key(directoryId, PutSyncMark.Depth.KEYS),
        new Mark(keys.getMillis(), keys.getStateIndex(), 0, 0, "", keys));
  }

  private KeyMark keyMark(long directoryId) {
    Mark buffered = find(directoryId, PutSyncMark.Depth.KEYS);
    if (buffered != null) {
      return buffered.keys();
    }
    try (AppliedView view = leadership.view()) {
      return KeyRows.of(view, directoryId).getMark();
    }
  }

  /** Records that an invalid entry was compared, whether it exists or not. */
  public synchronized void entry(long directoryId, String name, long index) {
    put(
        new Key(directoryId, PutSyncMark.Depth.ENTRY, name),
        new Mark(0, index, 0, directoryId, name));
  }

  /** Whether an unapplied mark shows that an entry was compared at or after this index. */
  boolean isCompared(long directoryId, String name, long since) {
    Mark mark = find(new Key(directoryId, PutSyncMark.Depth.ENTRY, name));
    return mark != null && mark.index() >= since;
  }

  private void put(Key key, Mark mark) {
    Mark old = waiting.get(key);
    if (old == null || old.index() <= mark.index()) {
      waiting.put(key, mark);
    }
    if (waiting.size() >= MAX_MARKS) {
      flush();
    }
  }

  /** The mark of exactly this depth that is not applied yet, or null. */
  Mark find(long inodeId, PutSyncMark.Depth depth) {
    return find(new Key(inodeId, depth));
  }

  private Mark find(Key key) {
    Mark mark = waiting.get(key);
    return mark != null ? mark : underWay.get(key);
  }

  /**
   * Whether marks were applied after a view was taken, and so are in neither it nor this buffer.
   */
  public boolean isAheadOf(AppliedView view) {
    return appliedIndex > view.stateIndex();
  }

  /** Journals the buffered marks. */
  public synchronized void flush() {
    if (waiting.isEmpty()) {
      return;
    }
    List<Map.Entry<Key, Mark>> marks = List.copyOf(waiting.entrySet());
    underWay.putAll(waiting);
    waiting.clear();
    for (int from = 0; from < marks.size(); from += RECORDS_PER_OPERATION) {
      journal(marks.subList(from, Math.min(marks.size(), from + RECORDS_PER_OPERATION)));
    }
  }

  private void journal(List<Map.Entry<Key, Mark>> marks) {
    List<JournalRecord> records = new ArrayList<>();
    marks.forEach(mark -> records.add(record(mark.getKey(), mark.getValue())));
    leadership
        .append(records)
        .whenComplete(
            (index, failure) -> {
              if (failure == null) {
                appliedIndex = index;
              }
              arrived(marks);
              if (failure == null) {
                journaled.inc(marks.size());
              } else if (failure instanceof MetadataException) {
                LOG.debug("Sync marks were lost: {}", failure.getMessage());
              }
            });
  }

  /** Keeps the newer mark of a directory that was marked again meanwhile. */
  private void arrived(List<Map.Entry<Key, Mark>> marks) {
    marks.forEach(mark -> underWay.remove(mark.getKey(), mark.getValue()));
  }

  private static JournalRecord record(Key key, Mark mark) {
    if (key.depth() == PutSyncMark.Depth.KEYS) {
      return Records.keyMark(key.inodeId(), mark.keys());
    }
    if (key.depth() == PutSyncMark.Depth.ENTRY) {
      return Records.comparedEntry(
          key.inodeId(), key.name().getBytes(StandardCharsets.UTF_8), mark.index());
    }
    if (key.depth() == PutSyncMark.Depth.SELF) {
      return Records.selfMark(
          mark.parentId(), mark.name(), key.inodeId(), mark.millis(), mark.index());
    }
    JournalRecord.Builder record =
        Records.mark(key.depth(), key.inodeId(), mark.millis(), mark.index()).toBuilder();
    record.getPutSyncMarkBuilder().setCompleteIndex(mark.completeIndex());
    return record.build();
  }
}
