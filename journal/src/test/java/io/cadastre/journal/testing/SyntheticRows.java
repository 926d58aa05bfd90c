package io.cadastre.journal.testing;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.StoreSettings;
import java.nio.file.Path;
import java.util.Random;

/** Stores with random rows, for code that does not interpret them. */
public final class SyntheticRows {
  public static final StoreSettings SETTINGS = new StoreSettings(8 << 20, 4 << 20, 16 << 20);

  private SyntheticRows() {}

  /**
   * Directories of very different sizes, with gaps in their ids. Some are empty, and some entries
   * belong to no directory, as in a deleted subtree.
   */
  public static RocksInodeStore store(Path directory, long seed, int directories) {
    Random random = new Random(seed);
    RocksInodeStore store = RocksInodeStore.open(directory, SETTINGS);
    StoreBatch batch = new StoreBatch(store);
    long id = 0;
    for (int i = 0; i < directories; i++) {
      if (i > 0 && random.nextInt(10) > 0) {
        batch.put(Family.DIRECTORIES, KeyLayout.id(id), value(random));
      }
      int entries = random.nextInt(50) == 0 ? 200 : random.nextInt(6);
      for (int entry = 0; entry < entries; entry++) {
        String name = entry == 0 ? "" : entry + "x".repeat(random.nextInt(200));
        batch.put(Family.CHILDREN, KeyLayout.child(id, name), value(random));
      }
      id += random.nextInt(100) == 0 ? 1L << 32 : 1 + random.nextInt(300);
    }
    batch.put(Family.POLICIES, KeyLayout.policy("/" + "p".repeat(5_000)), new byte[70_000]);
    batch.commit();
    return store;
  }

  private static byte[] value(Random random) {
    byte[] value = new byte[random.nextInt(150)];
    random.nextBytes(value);
    return value;
  }
}
