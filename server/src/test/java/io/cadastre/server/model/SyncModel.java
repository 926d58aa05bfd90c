package io.cadastre.server.model;

import io.cadastre.core.path.NamespacePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * What a sync must do to the namespace: the missing directories above a path and the path itself by
 * lookup, then directories breadth first, removals last and only if the store as a whole seemed to
 * be well. A vanished directory with an incomplete file stays, and loses its other entries. Ids and
 * extended attributes of what stays are kept.
 */
final class SyncModel {
  /** How far a sync goes. */
  enum Depth {
    SELF,
    CHILDREN,
    ALL
  }

  /** What a comparison leaves out because it was compared before. */
  interface Scope {
    /** All is looked at. */
    Scope ALL = directory -> null;

    /** Whether only what was said to differ is looked at, also in a path whose entries are read. */
    default boolean isInsideOnly() {
      return false;
    }

    /** Whether the path itself is compared, and not only what is in it. */
    default boolean isComparedItself() {
      return true;
    }

    /** Whether nothing in a directory or below it is looked at, if all is asked for. */
    default boolean leavesOutAllBelow(String directory) {
      return false;
    }

    /**
     * The entries that are looked up in a directory that need not be listed; null if it must be.
     */
    List<String> insteadOfListing(String directory);
  }

  private record Removal(Inode parent, String path, Inode node, Inode replacement) {
    String name() {
      return Paths.name(path);
    }
  }

  private final Namespace namespace;
  private final StoreModel store;
  private final Step.Trouble trouble;
  private final String troubled;
  private final Scope scope;
  private final List<Removal> removals = new ArrayList<>();

  private SyncModel(
      Namespace namespace, StoreModel store, Step.Trouble trouble, String at, Scope scope) {
    this.namespace = namespace;
    this.store = store;
    this.trouble = trouble;
    this.troubled = at;
    this.scope = scope;
  }

  /**
   * Syncs a path on a mount.
   *
   * @param at where the trouble is
   */
  static void run(Namespace namespace, String path, Depth depth, Step.Trouble trouble, String at) {
    StoreModel store = namespace.storeOf(path);
    if (trouble != Step.Trouble.GONE) {
      new SyncModel(namespace, store, trouble, at, Scope.ALL).run(path, depth);
    }
  }

  /** Compares a path with its store, which is well. */
  static void compare(Namespace namespace, String path, Depth depth, Scope scope) {
    StoreModel store = namespace.storeOf(path);
    new SyncModel(namespace, store, Step.Trouble.NONE, "", scope).run(path, depth);
  }

  /**
   * Directories that syncs of a mount leave although the store does not have them: each holds a
   * file that is being written. They go with the next sync once it holds none.
   */
  static List<String> held(Namespace namespace, String mountPoint) {
    List<String> held = new ArrayList<>();
    collectHeld(namespace.find(mountPoint), namespace.storeOf(mountPoint), mountPoint, held);
    return held;
  }

  private static void collectHeld(
      Inode directory, StoreModel store, String path, List<String> held) {
    if (!store.isDirectory(path)) {
      held.add(path);
      return;
    }
    directory.children.forEach((name, child) -> {
      if (child.directory) {
        collectHeld(child, store, Paths.child(path, name), held);
      }
    });
  }

  private void run(String path, Depth depth) {
    Inode top = namespace.find(path);
    boolean isKept = !scope.isComparedItself() && top != null && top.directory;
    boolean isDirectory = isKept || self(path);
    boolean trusted = true;
    if (isDirectory && depth != Depth.SELF) {
      trusted = directories(path, depth == Depth.ALL);
    }
    if (trusted) {
      removals.forEach(this::remove);
    }
  }

  private void remove(Removal removal) {
    Inode node = removal.node();
    if (removal.parent().children.get(removal.name()) != node) {
      return;
    }
    if (removal.replacement() != null || !node.holdsIncomplete()) {
      removal.parent().children.remove(removal.name());
      retain(removal.path(), node);
      if (removal.replacement() != null) {
        removal
            .parent()
            .children
            .put(removal.name(), created(removal.path(), removal.replacement()));
      }
      removal.parent().changeIndexKnown = false;
    } else if (node.directory) {
      for (String name : List.copyOf(node.children.keySet())) {
        remove(new Removal(node, Paths.child(removal.path(), name), node.children.get(name), null));
      }
    }
  }

  /** Whether the store has the path, as a directory: of a file nothing below is looked at. */
  private boolean self(String path) {
    List<String> components = Paths.components(path);
    String at = store.mountPoint;
    boolean directory = true;
    for (int i = Paths.components(at).size(); i < components.size(); i++) {
      Inode parent = namespace.find(at);
      if (parent == null || !parent.directory) {
        return false;
      }
      String name = components.get(i);
      at = Paths.child(at, name);
      Inode known = parent.children.get(name);
      if (i < components.size() - 1 && known != null && known.directory) {
        continue;
      }
      Inode there = store.find(at);
      entry(parent, at, known, there);
      if (there == null && known == null) {
        namespace.absent.saidAbsent(parent, name);
      }
      if (there == null) {
        return false;
      }
      directory = there.directory;
    }
    return directory;
  }

  /** Compares one entry; what takes something away is put off. */
  private void entry(Inode parent, String path, Inode known, Inode there) {
    String name = Paths.name(path);
    if (known == null) {
      if (there != null) {
        parent.children.put(name, created(path, there));
        parent.changeIndexKnown = false;
      }
    } else if (known.incomplete && (there == null || !there.directory)) {
      return;
    } else if (there == null) {
      removals.add(new Removal(parent, path, known, null));
    } else if (known.directory && !there.directory) {
      removals.add(new Removal(parent, path, known, there));
    } else if (there.directory && !known.directory) {
      // Only a file goes, so that nothing has to be held back.
      retain(path, known);
      parent.children.put(name, created(path, there));
      parent.changeIndexKnown = false;
    } else if (known.directory || !isSame(known, there)) {
      // A directory's times are not modelled, so it may have been brought up to date or not.
      known.asIn(there);
      known.changeIndexKnown = false;
    }
  }

  private static boolean isSame(Inode known, Inode there) {
    return known.stamp == there.stamp
        && known.size == there.size
        && known.mtimeMillis == there.mtimeMillis
        && known.owner.equals(there.owner)
        && known.group.equals(there.group)
        && known.mode == there.mode;
  }

  /** A deleted name keeps its extended attributes until a sync creates it again. */
  private void retain(String path, Inode node) {
    namespace.retained.put(retainedKey(path, node), Map.copyOf(node.xattrs));
    if (node.directory) {
      node.children.forEach((name, child) -> retain(Paths.child(path, name), child));
    }
  }

  private static String retainedKey(String path, Inode node) {
    return node.directory ? path + "/" : path;
  }

  private Inode created(String path, Inode there) {
    Inode created = new Inode(there.directory, there.owner, there.group, there.mode);
    created.asIn(there);
    created.xattrs.putAll(namespace.retained.getOrDefault(retainedKey(path, there), Map.of()));
    namespace.retained.remove(retainedKey(path, there));
    return created;
  }

  /** Whether the store seemed to be well. */
  private boolean directories(String top, boolean recursive) {
    boolean trusted = true;
    Deque<String> queue = new ArrayDeque<>();
    queue.add(top);
    while (!queue.isEmpty()) {
      String path = queue.remove();
      Inode known = namespace.find(path);
      if (known == null || !known.directory) {
        continue;
      }
      if (scope.leavesOutAllBelow(path)) {
        continue;
      }
      List<String> lookedUp =
          recursive || scope.isInsideOnly() ? scope.insteadOfListing(path) : null;
      if (lookedUp != null) {
        lookedUp.forEach(name -> self(Paths.child(path, name)));
        known.children.forEach((name, child) -> {
          if (child.directory && recursive) {
            queue.add(Paths.child(path, name));
          }
        });
        continue;
      }
      boolean here = path.equals(troubled);
      Inode there = store.find(path);
      if (there == null || !there.directory) {
        self(path);
      } else if (here && trouble == Step.Trouble.NOT_ANSWERING) {
        trusted = false;
      } else if (!here || trouble != Step.Trouble.REFUSED) {
        list(path, known, there, recursive ? queue : null);
      }
    }
    return trusted;
  }

  private void list(String path, Inode known, Inode there, Deque<String> queue) {
    TreeSet<String> names = new TreeSet<>(NamespacePath::compareNames);
    names.addAll(known.children.keySet());
    names.addAll(there.children.keySet());
    for (String name : names) {
      Inode stored = there.children.get(name);
      if (trouble == Step.Trouble.UNREADABLE && Paths.child(path, name).equals(troubled)) {
        continue;
      }
      entry(known, Paths.child(path, name), known.children.get(name), stored);
      if (queue != null && stored != null && stored.directory) {
        queue.add(Paths.child(path, name));
      }
    }
  }
}
