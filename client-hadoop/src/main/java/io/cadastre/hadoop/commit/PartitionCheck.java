package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.namespace.ListedEntry;
import io.cadastre.hadoop.store.Mounts;
import io.cadastre.hadoop.store.Stores;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.security.AccessControlException;

/**
 * Finds what would make the cluster refuse the recursive delete of a partition, or a rename to its
 * path: a mount, a permission, or an entry that the namespace lacks. It syncs the partition, so a
 * cache cannot hide it from that delete. It changes no store. Thread-safe.
 */
final class PartitionCheck {
  private final Cluster cluster;
  private final Stores stores;
  private final Mounts mounts;
  private final Path table;

  /** The nearest existing directory at or above each parent, once the caller may change it. */
  private final Map<Path, Entry> parents = new ConcurrentHashMap<>();

  PartitionCheck(Cluster cluster, Stores stores, Path table) throws IOException {
    this.cluster = cluster;
    this.stores = stores;
    this.mounts = cluster.mounts();
    this.table = table;
  }

  private static String nameOf(Path path) {
    return path.toUri().getPath();
  }

  void checkReplaceable(Path partition) throws IOException {
    if (mounts.hasMountAtOrBelow(nameOf(partition))
        || !mounts.containing(partition).equals(mounts.containing(table))) {
      throw new IOException("It contains a mount, or is in another mount than its table");
    }
    boolean exists = checkContents(partition);
    Entry parent = changeable(partition.getParent());
    if (exists && parent.mode().getStickyBit()) {
      checkSticky(parent, cluster.status(nameOf(partition)).status(table));
    }
  }

  /** Returns whether the path exists. */
  private boolean checkContents(Path directory) throws IOException {
    List<FileStatus> entries = new ArrayList<>();
    try {
      for (ListedEntry entry : cluster.listCompletely(nameOf(directory))) {
        entries.add(entry.status(table));
      }
    } catch (Refusal e) {
      if (e.is("NOT_FOUND")) {
        return false;
      }
      throw e;
    }
    if (entries.size() == 1 && nameOf(entries.get(0).getPath()).equals(nameOf(directory))) {
      return true; // A file lists only itself.
    }
    if (mounts.hasExclusions(directory)) {
      checkNothingExcluded(directory, entries);
    }
    if (!entries.isEmpty()) {
      Entry own = cluster.knownAccess(nameOf(directory), FsAction.ALL);
      for (FileStatus entry : entries) {
        checkSticky(own, entry);
        if (entry.isDirectory()) {
          checkContents(entry.getPath());
        }
      }
    }
    return true;
  }

  /** Only the store shows such entries. */
  private void checkNothingExcluded(Path directory, List<FileStatus> entries) throws IOException {
    Set<String> known =
        entries.stream().map(entry -> entry.getPath().getName()).collect(Collectors.toSet());
    Path place = mounts.placeOf(directory).url();
    try {
      for (FileStatus stored : Stores.unwrapped(stores.of(place)).listStatus(place)) {
        if (!known.contains(stored.getPath().getName())) {
          throw new IOException(
              stored.getPath() + " is excluded from the mount, or has just been written");
        }
      }
    } catch (FileNotFoundException e) {
      // The store has nothing there.
    }
  }

  private Entry changeable(Path directory) throws IOException {
    Entry nearest = parents.get(directory);
    if (nearest != null) {
      return nearest;
    }
    try {
      nearest = cluster.knownAccess(nameOf(directory), FsAction.WRITE_EXECUTE);
    } catch (Refusal e) {
      if (!e.is("NOT_FOUND")) {
        throw e;
      }
      nearest = changeable(directory.getParent());
    }
    parents.put(directory, nearest);
    return nearest;
  }

  private void checkSticky(Entry directory, FileStatus entry) throws IOException {
    if (directory.mode().getStickyBit() && !cluster.isOneOf(directory.owner(), entry.getOwner())) {
      throw new AccessControlException(
          "Permission denied: the sticky bit of its directory protects " + nameOf(entry.getPath()));
    }
  }
}
