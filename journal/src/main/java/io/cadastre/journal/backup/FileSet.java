package io.cadastre.journal.backup;

import java.util.Arrays;

/**
 * A set of files, each with a size, that keeps only a 64-bit hash of each. A repository for a
 * billion rows has up to a million chunks, which then take 16 MB instead of 300 MB.
 *
 * <p>Among a million files, a lookup is wrongly positive with a probability of 5e-14. For one
 * thread while it changes.
 */
final class FileSet {
  /** Many small tables, so that growing one does not double the memory. */
  private static final int TABLE_BITS = 8;

  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
  private static final long[] EMPTY = new long[1];

  // Open addressing; 0 is a free slot.
  private final long[][] tables = new long[1 << TABLE_BITS][];
  private final int[] counts = new int[1 << TABLE_BITS];

  FileSet() {
    Arrays.fill(tables, EMPTY);
  }

  /** Returns whether the file is new. */
  boolean add(String file, long bytes) {
    long hash = hash(file, bytes);
    int index = table(hash);
    if (4 * (counts[index] + 1) > 3 * tables[index].length) {
      tables[index] = grown(tables[index]);
    }
    int slot = slot(tables[index], hash);
    if (tables[index][slot] == hash) {
      return false;
    }
    tables[index][slot] = hash;
    counts[index]++;
    return true;
  }

  boolean contains(String file, long bytes) {
    long hash = hash(file, bytes);
    long[] table = tables[table(hash)];
    return table[slot(table, hash)] == hash;
  }

  /** For sets in which sizes do not matter. */
  void add(String file) {
    add(file, 0);
  }

  boolean contains(String file) {
    return contains(file, 0);
  }

  private static int table(long hash) {
    return (int) (hash >>> (Long.SIZE - TABLE_BITS));
  }

  /** The slot that holds the hash, or the free one where it belongs. */
  private static int slot(long[] table, long hash) {
    int slot = (int) hash & (table.length - 1);
    while (table[slot] != 0 && table[slot] != hash) {
      slot = (slot + 1) & (table.length - 1);
    }
    return slot;
  }

  private static long[] grown(long[] table) {
    long[] larger = new long[2 * table.length];
    for (long hash : table) {
      if (hash != 0) {
        larger[slot(larger, hash)] = hash;
      }
    }
    return larger;
  }

  private static long hash(String file, long bytes) {
    long hash = mix(bytes + 1);
    for (int i = 0; i < file.length(); i++) {
      hash = mix(hash ^ file.charAt(i));
    }
    return hash == 0 ? 1 : hash;
  }

  private static long mix(long value) {
    long product = value * MULTIPLIER;
    return product ^ (product >>> 32);
  }
}
