package io.cadastre.server.state.cache;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The rows of files that are read repeatedly, and the names that are repeatedly found missing. In a
 * large inode store, that one lookup is about half of the cost of a stat.
 *
 * <p>A row is one more fact about its directory. It refers to the directory's entry in {@link
 * DirectoryFacts}, and only a view that is given that same entry uses it. So the applier never
 * touches this cache. Rows of directories are left out, because they change with their entries.
 *
 * <p>Each name has one slot in a fixed table, and takes it at its second miss in a row. A job that
 * reads each file once therefore evicts nothing, and creates no long-lived garbage. Thread-safe.
 */
public final class FileRows {
  /** A row takes several times the memory of a directory. */
  private static final int DIRECTORIES_PER_ROW = 8;

  private static final int MAX_SLOTS = 1 << 22;
  private static final int MAX_ROW_BYTES = 512;

  /** The row is null if the directory has no such entry. */
  private static final class Cached {
    final DirectoryFacts.Entry directory;
    final String name;
    final byte[] row;

    Cached(DirectoryFacts.Entry directory, String name, byte[] row) {
      this.directory = directory;
      this.name = name;
      this.row = row;
    }
  }

  private final DirectoryFacts facts;
  private final AtomicReferenceArray<Cached> slots;
  // The hash of each slot's last miss. A data race only admits a row earlier or later.
  private final int[] lastMisses;

  FileRows(DirectoryFacts facts, int maxDirectories) {
    this.facts = facts;
    this.lastMisses = new int[Math.min(maxDirectories / DIRECTORIES_PER_ROW, MAX_SLOTS)];
    this.slots = new AtomicReferenceArray<>(lastMisses.length);
  }

  /**
   * The row of an entry, or null if there is none. The array may be shared: do not change it.
   *
   * @param directoryId of a directory that exists in this view
   */
  public byte[] get(AppliedView view, long directoryId, String name) {
    if (lastMisses.length == 0) {
      return read(view, directoryId, name);
    }
    DirectoryFacts.Entry directory = facts.entry(directoryId, view.stateIndex());
    int hash = (name.hashCode() * 31 + Long.hashCode(directoryId)) * 0x9E3779B9;
    int slot = (int) ((Integer.toUnsignedLong(hash) * lastMisses.length) >>> 32);
    Cached cached = slots.get(slot);
    if (cached != null && cached.directory == directory && cached.name.equals(name)) {
      return cached.row;
    }
    byte[] row = read(view, directoryId, name);
    if (lastMisses[slot] == hash && isCacheable(row)) {
      slots.set(slot, new Cached(directory, name, row));
    }
    lastMisses[slot] = hash;
    return row;
  }

  private static boolean isCacheable(byte[] row) {
    return row == null || (row.length <= MAX_ROW_BYTES && !InodeRow.isDirectory(row));
  }

  private static byte[] read(AppliedView view, long directoryId, String name) {
    return view.get(Family.CHILDREN, KeyLayout.child(directoryId, name));
  }
}
