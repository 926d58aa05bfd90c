package io.cadastre.server.sync;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.ufs.testing.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Random changes of a store, with names whose keys sort differently from the names. */
final class RandomTrees {
  /** Around '/', beyond UTF-16's order, and prefixes of each other. */
  static final List<String> NAMES =
      List.of(
          "a",
          "a-",
          "a--",
          "a.",
          "a.b",
          "a0",
          "a!",
          "a-b",
          "aa",
          "b",
          "b ",
          "b.c",
          "b~",
          "\u00e9",
          "\uffee",
          "\ud83d\ude00",
          "\ud83d\ude00-",
          "-",
          "..a");

  private static final ReadOptions KNOWN = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);

  private RandomTrees() {}

  /** All that is known below a path. */
  static List<String> known(SyncFixture sync, String path) {
    List<String> entries = new ArrayList<>();
    try (ListStream pages =
        sync.client.list(path, ListOptions.DEFAULT.withRecursive(true).withRead(KNOWN))) {
      pages.forEachRemaining(page ->
          page.entries()
              .forEach(entry ->
                  entries.add(
                      entry.getPath()
                          + " "
                          + entry.getKind()
                          + " "
                          + entry.getSize()
                          + " "
                          + entry.getMode()
                          + " "
                          + entry.getFingerprint())));
    }
    return entries;
  }

  static void change(MemoryStore store, Random random, int steps) {
    for (int i = 0; i < steps; i++) {
      String path = path(random);
      try {
        switch (random.nextInt(6)) {
          case 0 -> store.mkdirs(path);
          case 1 -> remove(store, path);
          case 2 -> turn(store, path);
          default -> store.write(path, random.nextInt(100));
        }
      } catch (IllegalStateException e) {
        // A file is in the way.
      }
    }
  }

  private static void remove(MemoryStore store, String path) {
    if (store.exists(path)) {
      store.remove(path);
    }
  }

  /** A file becomes a directory, or the other way round. */
  private static void turn(MemoryStore store, String path) {
    if (store.peek(path) == null) {
      return;
    }
    boolean directory = store.peek(path).isDirectory();
    store.remove(path);
    if (directory) {
      store.write(path, 3);
    } else {
      store.write(path + "/x", 4);
    }
  }

  private static String path(Random random) {
    int depth = 1 + random.nextInt(random.nextInt(10) == 0 ? 12 : 3);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < depth; i++) {
      // Some directories have many entries.
      names.add(
          random.nextInt(3) == 0
              ? "n" + random.nextInt(40)
              : NAMES.get(random.nextInt(NAMES.size())));
    }
    return String.join("/", names);
  }
}
