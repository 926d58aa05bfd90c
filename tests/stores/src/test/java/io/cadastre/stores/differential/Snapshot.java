package io.cadastre.stores.differential;

import io.cadastre.server.state.cache.InodeAccess;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The store and the disk at one point in time, as one tree without modes and checksum files.
 *
 * @param access by path; only for the stores that have permissions
 */
record Snapshot(Tree tree, Map<String, InodeAccess> access) {
  static final String STORE = "store";
  static final String DISK = "disk";

  static Tree join(Tree store, Tree disk) {
    SortedMap<String, Tree.Entry> entries = new TreeMap<>();
    Map.of(STORE, store, DISK, disk)
        .forEach((top, tree) ->
            tree.entries()
                .forEach((key, entry) ->
                    entries.put(top + "/" + key, new Tree.Entry(entry.content(), 0, false))));
    entries.keySet().removeIf(key -> key.endsWith(".crc"));
    return new Tree(entries);
  }

  /** Null if the path is not a file. */
  String content(String path) {
    return tree.isFile(path) ? tree.entries().get(path).content() : null;
  }

  boolean holds(String content) {
    return tree.files().stream().map(this::content).anyMatch(content::equals);
  }
}
