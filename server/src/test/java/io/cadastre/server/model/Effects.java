package io.cadastre.server.model;

import io.cadastre.server.model.Step.Freshness;
import io.cadastre.server.model.Step.Question;

/** What reads and syncs do to the namespace. */
final class Effects {
  private Effects() {}

  /**
   * A read that compares its path with the store, as it asks for that or as the path is due, or
   * loads what is missing.
   *
   * @param believed whether its path is believed absent
   */
  static void read(Namespace namespace, Step.Read read, Marks marks, boolean believed) {
    boolean self = read.question() == Question.STATUS || read.question() == Question.EXISTS;
    if (namespace.storeOf(read.path()) == null) {
      if (!self && read.question() != Question.LIST) {
        mountsBelow(namespace, read, marks);
      }
      return;
    }
    SyncModel.Depth depth =
        self
            ? SyncModel.Depth.SELF
            : read.question() == Question.LIST ? SyncModel.Depth.CHILDREN : SyncModel.Depth.ALL;
    // A known file has no entries, so a mark of the file itself covers every read of it.
    Inode known = namespace.find(read.path());
    SyncModel.Depth covered = known != null && !known.directory ? SyncModel.Depth.SELF : depth;
    boolean due =
        marks.isDue(namespace, read.path(), covered)
            || (read.freshness() != Freshness.KNOWN
                && marks.isOutdated(namespace, read.path(), covered));
    boolean listsAll =
        read.freshness() == Freshness.LOAD_MISSING && covered != SyncModel.Depth.SELF;
    if (read.freshness() == Freshness.NOW || listsAll) {
      SyncModel.compare(namespace, read.path(), depth, SyncModel.Scope.ALL);
    } else if (due) {
      compare(namespace, read.path(), depth, marks);
    } else if (loads(read.freshness(), believed) && known == null) {
      SyncModel.compare(namespace, read.path(), depth, SyncModel.Scope.ALL);
    }
  }

  /** Who reads everything below a path reads the mounts there. */
  private static void mountsBelow(Namespace namespace, Step.Read read, Marks marks) {
    for (String mountPoint : namespace.stores.keySet()) {
      if (Paths.isUnder(mountPoint, read.path())) {
        read(
            namespace,
            new Step.Read(read.question(), mountPoint, read.freshness(), read.pageEntries()),
            marks,
            false);
      }
    }
  }

  private static boolean loads(Freshness freshness, boolean believed) {
    return freshness == Freshness.LOAD_MISSING || (freshness == Freshness.LOAD_ONCE && !believed);
  }

  /**
   * A comparison because it was due: what was listed and is not due itself need not be listed
   * again.
   */
  private static void compare(
      Namespace namespace, String path, SyncModel.Depth depth, Marks marks) {
    SyncModel.compare(namespace, path, depth, marks.scope(namespace, path, depth));
    if (depth == SyncModel.Depth.SELF) {
      marks.comparedItself(namespace, path);
    }
  }

  /**
   * What is compared before a change is decided: its paths, and the directories above them.
   *
   * @return whether anything was due
   */
  static boolean beforeChange(Namespace namespace, Change change, Marks marks) {
    boolean any = false;
    for (String path : change.comparedPaths()) {
      if (marks.isDue(namespace, path, SyncModel.Depth.SELF)) {
        compare(namespace, path, SyncModel.Depth.SELF, marks);
        any = true;
      }
    }
    if (movesRetainedNames(namespace, change)) {
      SyncModel.compare(namespace, change.path(), SyncModel.Depth.ALL, SyncModel.Scope.ALL);
      any = true;
    }
    return any;
  }

  /** Whether a rename first compares its whole source, because a deleted name may have returned. */
  static boolean movesRetainedNames(Namespace namespace, Change change) {
    StoreModel store = namespace.storeOf(change.path());
    Inode source = namespace.find(change.path());
    String prefix = change.path() + "/";
    return change instanceof Change.Move
        && !change.comparedPaths().isEmpty()
        && store != null
        && store.writable
        && source != null
        && source.directory
        && namespace.retained.entrySet().stream()
            .filter(name -> !name.getValue().isEmpty())
            .anyMatch(name -> name.getKey().startsWith(prefix) && !name.getKey().equals(prefix));
  }

  static void load(Namespace namespace, Step.Load load) {
    SyncModel.run(
        namespace,
        load.path(),
        load.recursive() ? SyncModel.Depth.ALL : SyncModel.Depth.CHILDREN,
        load.trouble(),
        load.troubled());
  }
}
