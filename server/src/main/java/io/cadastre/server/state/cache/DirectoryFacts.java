package io.cadastre.server.state.cache;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.journal.apply.AppliedView;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Caches facts about directories by inode id. A fact is read from the inode store when it is first
 * needed, and all facts of a directory are dropped together when the applier reports a change of
 * that directory. A change never drops the facts of an ancestor.
 *
 * <p>A view gets exactly what its own snapshot holds, by the proof of {@link DirectoryCache}. That
 * proof also covers a fact that is added to an entry later: a view is given an entry only if the
 * directory did not change between the entry's index and its own, so all views that use one entry
 * read the same facts.
 *
 * <p>Each id has one slot in a fixed table, and replaces the directory that was there. A read uses
 * one slot for each ancestor, so a hit must cost less than the bookkeeping of an eviction policy. A
 * scan over many directories costs a busy directory one reload for each collision. Thread-safe.
 */
public final class DirectoryFacts {
  private static final int STRIPES = 4096;

  /** The table is allocated immediately, at 4 bytes a slot. */
  private static final int MAX_SLOTS = 1 << 24;

  /** The entries of each {@link SubdirectoryIndex}. */
  private static final int MAX_INDEXED =
      MemoryBudget.ofProcess().items(MemoryBound.SUBDIRECTORY_INDEX);

  /**
   * Reads a fact from a view. The result must depend only on the directory's {@link DirectoryState}
   * and on the names, kinds and ids of its entries, and must not be null.
   */
  public interface Reader<V> {
    V read(AppliedView view, long directoryId);
  }

  /** Its identity stands for one unchanged state of one directory. */
  static final class Entry {
    final long id;
    final long readIndex;
    // Null until first needed. Threads that race store equal values.
    volatile DirectoryState state;
    volatile long[] logDirectories;
    volatile Boolean holdsLogFiles;

    Entry(long id, long readIndex) {
      this.id = id;
      this.readIndex = readIndex;
    }
  }

  private final AtomicReferenceArray<Entry> slots;
  private final InvalidationTable invalidations;
  private final SubdirectoryIndex invalidBelow;
  private final SubdirectoryIndex arrivedBelow;
  private final RemovedNames removed = new RemovedNames();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /**
   * @param maxEntries the maximum number of directories; 0 disables the cache
   */
  DirectoryFacts(int maxEntries) {
    this(maxEntries, new InvalidationTable(STRIPES));
  }

  DirectoryFacts(int maxEntries, InvalidationTable invalidations) {
    this.slots = new AtomicReferenceArray<>(Math.min(maxEntries, MAX_SLOTS));
    this.invalidations = invalidations;
    this.invalidBelow = new SubdirectoryIndex(Math.min(maxEntries, MAX_INDEXED));
    this.arrivedBelow = new SubdirectoryIndex(Math.min(maxEntries, MAX_INDEXED));
  }

  /** The state of a directory that exists in this view. */
  public DirectoryState state(AppliedView view, long id) {
    Entry entry = entry(id, view.stateIndex());
    if (isMiss(entry.state)) {
      entry.state = DirectoryState.read(view, id);
    }
    return entry.state;
  }

  /**
   * Which entries of a directory may hold a table's log. Every caller must pass the same reader,
   * and must not modify the result.
   */
  public long[] logDirectories(AppliedView view, long id, Reader<long[]> reader) {
    Entry entry = entry(id, view.stateIndex());
    if (isMiss(entry.logDirectories)) {
      entry.logDirectories = reader.read(view, id);
    }
    return entry.logDirectories;
  }

  /** Whether a directory holds files of a table's log. Every caller must pass the same reader. */
  public boolean holdsLogFiles(AppliedView view, long id, Reader<Boolean> reader) {
    Entry entry = entry(id, view.stateIndex());
    if (isMiss(entry.holdsLogFiles)) {
      entry.holdsLogFiles = reader.read(view, id);
    }
    return entry.holdsLogFiles;
  }

  private boolean isMiss(Object fact) {
    (fact == null ? misses : hits).increment();
    return fact == null;
  }

  /** The entry that this view may use: the cached one, or else a new, empty one. */
  Entry entry(long id, long viewIndex) {
    if (slots.length() == 0) {
      return new Entry(id, viewIndex);
    }
    Entry cached = slots.get(slot(id));
    return cached != null && cached.id == id && cached.readIndex <= viewIndex
        ? cached
        : insert(new Entry(id, viewIndex));
  }

  private Entry insert(Entry entry) {
    invalidations.insert(
        Long.hashCode(entry.id), entry.readIndex, () -> slots.set(slot(entry.id), entry));
    return entry;
  }

  /** Drops the facts of a directory that changes at this index; call it before publishing that. */
  void invalidate(long id, long stateIndex) {
    if (slots.length() > 0) {
      invalidations.invalidate(Long.hashCode(id), stateIndex, () -> remove(id));
    }
  }

  private void remove(long id) {
    Entry cached = slots.get(slot(id));
    if (cached != null && cached.id == id) {
      slots.compareAndSet(slot(id), cached, null);
    }
  }

  /** Fibonacci hashing: directory ids often have a regular stride. */
  private int slot(long id) {
    return (int) ((((id * 0x9E3779B97F4A7C15L) >>> 32) * slots.length()) >>> 32);
  }

  /** See {@link AppliedChanges#invalidBelow()}. */
  public SubdirectoryIndex invalidBelow() {
    return invalidBelow;
  }

  public RemovedNames removed() {
    return removed;
  }

  /** See {@link AppliedChanges#arrivedBelow()}. */
  public SubdirectoryIndex arrivedBelow() {
    return arrivedBelow;
  }

  /** Facts that were found in memory. */
  public LongAdder hits() {
    return hits;
  }

  /** Facts that were read from the inode store. */
  public LongAdder misses() {
    return misses;
  }
}
