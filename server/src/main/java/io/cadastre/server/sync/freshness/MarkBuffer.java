package io.cadastre.server.sync.freshness;

import com.codahale.metrics.Counter;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.KeyRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.server.transaction.Leadership;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects marks and journals them together, at the latest after {@code
 * cadastre.master.metadata.sync.mark.delay}. A mark that is lost in a failover only causes an extra
 * sync. Thread-safe; belongs to one leadership.
 *
 * <p>A view lacks the marks that were applied after it was taken. The buffer keeps the last ones
 * for such views, so that a flush does not make a path due again.
 */
public final class MarkBuffer {
  private static final Logger LOG = LoggerFactory.getLogger(MarkBuffer.class);
  private static final int MAX_MARKS = MemoryBudget.ofProcess().items(MemoryBound.SYNC_MARKS);
  private static final int RECORDS_PER_OPERATION = 4_000;

  private final Leadership leadership;
  private final Counter journaled;
  // Changed under this object's lock. Every read of a mount looks marks up, and takes no lock: a
  // mark enters the next collection before it leaves one, and lookups check them in this order.
  private final Map<Key, Mark> waiting = new ConcurrentHashMap<>();
  // Removed without the lock, by the thread that completes the append.
  private final Map<Key, Mark> underWay = new ConcurrentHashMap<>();
  // Newest first. Changed under its own lock, as are the next two fields.
  private final Deque<Applied> applied = new ConcurrentLinkedDeque<>();
  private int appliedMarks;
  private volatile long appliedIndex;

  /**
   * The marks of one journal entry.
   *
   * @param index no view at or after this state index lacks them
   */
  private record Applied(long index, Map<Key, Mark> marks) {}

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

  /** The estimated heap of the buffered and retained marks. */
  public long bytes() {
    int marks = waiting();
    synchronized (applied) {
      return (long) (marks + appliedMarks) * MemoryBound.SYNC_MARKS.itemBytes() / 2;
    }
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
   * older response. Also drops one whose request was sent before that of the current mark.
   */
  public synchronized void keys(long directoryId, KeyMark keys) {
    KeyMark other = keyMark(directoryId);
    if (other.getStateIndex() == keys.getStateIndex() && other.getMillis() > keys.getMillis()) {
      return;
    }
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
    try (AppliedView view = leadership.view()) {
      Mark buffered = find(view, directoryId, PutSyncMark.Depth.KEYS);
      return buffered != null ? buffered.keys() : KeyRows.of(view, directoryId).getMark();
    }
  }

  /** Records that an invalid entry was compared, whether it exists or not. */
  public synchronized void entry(long directoryId, String name, long index) {
    put(
        new Key(directoryId, PutSyncMark.Depth.ENTRY, name),
        new Mark(0, index, 0, directoryId, name));
  }

  /** Whether a buffered mark shows that an entry was compared at or after this index. */
  boolean isCompared(AppliedView view, long directoryId, String name, long since) {
    Mark mark = find(view, new Key(directoryId, PutSyncMark.Depth.ENTRY, name));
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

  /** The mark of exactly this depth that the view may lack, or null. */
  Mark find(AppliedView view, long inodeId, PutSyncMark.Depth depth) {
    return find(view, new Key(inodeId, depth));
  }

  private Mark find(AppliedView view, Key key) {
    Mark mark = waiting.get(key);
    mark = mark != null ? mark : underWay.get(key);
    if (mark != null || appliedIndex <= view.stateIndex()) {
      return mark;
    }
    return applied.stream()
        .takeWhile(entry -> entry.index() > view.stateIndex())
        .map(entry -> entry.marks().get(key))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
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

  private void journal(List<Map.Entry<Key, Mark>> entries) {
    Map<Key, Mark> marks =
        entries.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    List<JournalRecord> records = new ArrayList<>();
    entries.forEach(mark -> records.add(record(mark.getKey(), mark.getValue())));
    leadership
        .append(records)
        .whenComplete((index, failure) -> {
          if (failure == null) {
            retain(index, marks);
            journaled.inc(marks.size());
          } else if (failure instanceof MetadataException) {
            LOG.debug("Sync marks were lost: {}", failure.getMessage());
          }
          // Keeps the newer mark of a directory that was marked again meanwhile.
          marks.forEach(underWay::remove);
        });
  }

  private void retain(long index, Map<Key, Mark> marks) {
    synchronized (applied) {
      // Callbacks can run out of order.
      appliedIndex = Math.max(appliedIndex, index);
      applied.addFirst(new Applied(appliedIndex, marks));
      appliedMarks += marks.size();
      while (appliedMarks > MAX_MARKS) {
        appliedMarks -= applied.removeLast().marks().size();
      }
    }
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
