package io.cadastre.journal.store;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Cursor over RocksDB's iterator; owns its read options. */
final class RocksCursor implements RowCursor {
  private final RocksInodeStore store;
  private final ReadOptions options = new ReadOptions();
  private final Slice upper;
  private final RocksIterator iterator;

  /** Saves a native call for each row. */
  private boolean valid;

  RocksCursor(
      RocksInodeStore store,
      RocksDB db,
      ColumnFamilyHandle handle,
      Snapshot snapshot,
      byte[] from,
      byte[] to) {
    this.store = store;
    if (snapshot != null) {
      options.setSnapshot(snapshot);
    }
    upper = to == null ? null : new Slice(to);
    // Whoever reads to the end of a family would push out what callers need.
    options.setFillCache(to != null);
    if (upper != null) {
      options.setIterateUpperBound(upper);
    }
    // No fixed readahead: RocksDB reads ahead by itself once a scan turns out to be long, and a
    // short listing would pay for it.
    iterator = db.newIterator(handle, options);
    iterator.seek(from);
    check();
  }

  @Override
  public boolean valid() {
    return valid;
  }

  @Override
  public byte[] key() {
    return iterator.key();
  }

  @Override
  public int key(byte[] into, int offset) {
    return iterator.key(into, offset, into.length - offset);
  }

  @Override
  public byte[] value() {
    return iterator.value();
  }

  @Override
  public int value(byte[] into, int offset) {
    return iterator.value(into, offset, into.length - offset);
  }

  @Override
  public void next() {
    iterator.next();
    check();
  }

  @Override
  public void seek(byte[] key) {
    iterator.seek(key);
    check();
  }

  private void check() {
    valid = iterator.isValid();
    if (!valid) {
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw store.failed("Cannot scan the inode store", e);
      }
    }
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    if (upper != null) {
      upper.close();
    }
  }
}
