package io.cadastre.server.sync.flat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.traversal.DirectoryPairs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The unfinished directories that lie in more than one range of a run: no more than its split
 * points have slashes, and the top. Reads the namespace, never the store. Thread-safe.
 */
final class CutDirectories {
  private final SyncContext context;
  private final KindChanges kindChanges = new KindChanges();
  // Changed under this object's lock.
  private final Map<String, CutDirectory> byKey = new ConcurrentHashMap<>();

  CutDirectories(SyncContext context, SyncTarget target, long topId, List<String> points) {
    this.context = context;
    byKey.put("", new CutDirectory(null, "", target.path(), topId));
    try (AppliedView view = context.leadership().view()) {
      for (String point : points) {
        cut(view, point);
      }
    }
  }

  /**
   * Adds the directories of a new split point.
   *
   * @param open the innermost directory that the range being split is in
   */
  synchronized void add(String point, OpenDirectory open) {
    adopt(point, open);
    try (AppliedView view = context.leadership().view()) {
      cut(view, point);
    }
  }

  /** The range has already begun these directories as its own. */
  private void adopt(String point, OpenDirectory open) {
    Deque<OpenDirectory> way = new ArrayDeque<>();
    for (OpenDirectory at = open; at.cut() == null; at = at.parent()) {
      way.addFirst(at);
    }
    for (OpenDirectory directory : way) {
      if (point.startsWith(directory.key())) {
        byKey.put(directory.key(), directory.becomeCut());
      }
    }
  }

  synchronized void remove(CutDirectory finished) {
    byKey.remove(finished.key());
  }

  int size() {
    return byKey.size();
  }

  private void cut(AppliedView view, String point) {
    CutDirectory above = top();
    int start = 0;
    for (int slash = point.indexOf('/'); slash >= 0; slash = point.indexOf('/', start)) {
      String name = point.substring(start, slash);
      start = slash + 1;
      if (!NamespacePath.isValidComponent(name) || !SyncTarget.fits(above.path(), name)) {
        return;
      }
      CutDirectory parent = above;
      above =
          byKey.computeIfAbsent(
              point.substring(0, start),
              key -> {
                NamespacePath path = parent.path().child(name);
                return new CutDirectory(parent, key, path, knownId(view, parent, path));
              });
    }
  }

  private static long knownId(AppliedView view, CutDirectory parent, NamespacePath path) {
    if (parent.knownId() == DirectoryPairs.NOT_THERE || view.mounts().isMountPoint(path)) {
      return DirectoryPairs.NOT_THERE;
    }
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parent.knownId(), path.name()));
    return row != null && InodeRow.isDirectory(row) ? InodeRow.id(row) : DirectoryPairs.NOT_THERE;
  }

  KindChanges kindChanges() {
    return kindChanges;
  }

  CutDirectory top() {
    return byKey.get("");
  }

  /** The directory of this key if it is cut, else null. */
  CutDirectory at(String key) {
    return byKey.get(key);
  }

  /** Parents before their children. */
  synchronized List<CutDirectory> all() {
    return byKey.values().stream().sorted(Comparator.comparing(CutDirectory::key)).toList();
  }

  /** Those that a key lies in, from the top. */
  List<CutDirectory> above(String key) {
    List<CutDirectory> found = new ArrayList<>(List.of(top()));
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      CutDirectory next = at(key.substring(0, slash + 1));
      if (next == null) {
        break;
      }
      found.add(next);
    }
    return found;
  }
}
