package io.cadastre.journal.store;

import java.util.Arrays;
import java.util.LinkedHashMap;

/**
 * Rows of one family as the store holds them, kept by the store's only writer so that it need not
 * ask again for rows that it changes all the time: those of busy directories. Bounded by bytes; the
 * least recently used goes first. For one thread.
 */
final class RowMemory {
  /** Larger rows are read again. */
  private static final int MAX_ROW_BYTES = 512;

  /** The heap of an entry, without the bytes of its key and row. */
  private static final int ENTRY_BYTES = 112;

  private record Key(byte[] bytes, int hash) {
    static Key of(byte[] bytes) {
      // Arrays.hashCode gives many 8-byte ids the same hash, because its multiplier is below 256.
      int hash = 0;
      for (byte next : bytes) {
        hash = (hash + next) * 0x9e3779b1;
      }
      return new Key(bytes, hash);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final LinkedHashMap<Key, byte[]> rows = new LinkedHashMap<>(16, 0.75f, true);
  private final long maxBytes;
  private long bytes;

  RowMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** The estimated heap. Another thread may get an earlier value. */
  long bytes() {
    return bytes;
  }

  /** The row, or null if it is not kept. */
  byte[] get(byte[] key) {
    return rows.isEmpty() ? null : rows.get(Key.of(key));
  }

  /** Keeps a row that was read. */
  void keep(byte[] key, byte[] row) {
    if (key.length + row.length <= MAX_ROW_BYTES) {
      bytes += weight(key, row) - weight(key, rows.put(Key.of(key), row));
      evict();
    }
  }

  /** The row was written, or removed if it is null. */
  void written(byte[] key, byte[] row) {
    if (rows.isEmpty()) {
      return;
    }
    if (row == null || key.length + row.length > MAX_ROW_BYTES) {
      bytes -= weight(key, rows.remove(Key.of(key)));
      return;
    }
    byte[] replaced = rows.replace(Key.of(key), row);
    if (replaced != null) {
      bytes += row.length - replaced.length;
      evict();
    }
  }

  private void evict() {
    while (bytes > maxBytes) {
      Key eldest = rows.keySet().iterator().next();
      bytes -= weight(eldest.bytes(), rows.remove(eldest));
    }
  }

  private static int weight(byte[] key, byte[] row) {
    return row == null ? 0 : ENTRY_BYTES + key.length + row.length;
  }

  void clear() {
    rows.clear();
    bytes = 0;
  }
}
