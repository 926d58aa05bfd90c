package io.cadastre.journal.store;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Rows of one family as the store holds them, kept by the store's only writer so that it need not
 * ask again for rows that it changes all the time: those of busy directories. Bounded by a number
 * of rows of bounded size; the least recently used goes first. For one thread.
 */
final class RowMemory {
  private static final int MAX_ROWS = 10_000;

  /** Larger rows are read again: 10,000 of the largest make 5 MB. */
  private static final int MAX_BYTES = 512;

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

  private final LinkedHashMap<Key, byte[]> rows =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, byte[]> eldest) {
          return size() > MAX_ROWS;
        }
      };

  /** The row, or null if it is not kept. */
  byte[] get(byte[] key) {
    return rows.isEmpty() ? null : rows.get(Key.of(key));
  }

  /** Keeps a row that was read. */
  void keep(byte[] key, byte[] row) {
    if (key.length + row.length <= MAX_BYTES) {
      rows.put(Key.of(key), row);
    }
  }

  /** The row was written, or removed if it is null. */
  void written(byte[] key, byte[] row) {
    if (rows.isEmpty()) {
      return;
    }
    if (row == null || key.length + row.length > MAX_BYTES) {
      rows.remove(Key.of(key));
    } else {
      rows.replace(Key.of(key), row);
    }
  }

  void clear() {
    rows.clear();
  }
}
