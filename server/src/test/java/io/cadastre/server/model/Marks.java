package io.cadastre.server.model;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Evidence;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.model.SyncModel.Depth;
import io.cadastre.server.state.cache.SubdirectoryIndex;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What the journal says of comparisons with the stores while nothing is on its way, and the rule
 * that follows from it: where a change was given up half done, a read or change compares just that
 * first, whatever it asked for, until somebody has. Which mark gets into the journal depends on
 * threads (one that waits is lost with its leader), so marks are read; what follows from them is
 * not. Used by one thread.
 */
final class Marks {
  /** Nothing was given up, so that nothing is due by itself. */
  static final Marks NONE = new Marks(0, false, null);

  /** Time of a mark that says that something was loaded, not that it was compared. */
  private static final long LOADED_MILLIS = 1;

  /**
   * When something was compared or loaded.
   *
   * @param index state index; 0: never
   * @param complete the mark covers the directories that arrived up to this state index
   */
  private record Mark(long millis, long index, long complete) {
    static final Mark NEVER = new Mark(0, 0);
    static final Mark NOW = new Mark(Long.MAX_VALUE, Long.MAX_VALUE);

    Mark(long millis, long index) {
      this(millis, index, index);
    }

    boolean exists() {
      return index > 0;
    }

    boolean isComparison(long since) {
      return exists() && millis > LOADED_MILLIS && index >= since;
    }
  }

  /**
   * What is noted of an inode; a state index of 0 means never.
   *
   * @param self when the entry was compared by itself
   * @param children when the directory was listed
   * @param all when everything below was
   * @param invalidated since when it and all below it may differ
   * @param names since when single entries in it may differ
   * @param below the newest of both, here and below
   */
  private record Entry(
      Mark self,
      Mark children,
      Mark all,
      long invalidated,
      Map<String, Long> names,
      long below,
      long reparented,
      Evidence evidence) {
    static final Entry NEW =
        new Entry(Mark.NEVER, Mark.NEVER, Mark.NEVER, 0, Map.of(), 0, 0, Evidence.NONE);

    /** Entries of which no listing since says that they are as known. */
    List<String> open() {
      return names.keySet().stream()
          .filter(name -> !children.isComparison(names.get(name)))
          .toList();
    }
  }

  /** What counts for a request. */
  private static final class Covering {
    /** Marks that cover all of it. */
    final List<Mark> marks = new ArrayList<>();

    /** Marks that cover the entry by which its path hangs. */
    final List<Mark> ofEntry = new ArrayList<>();

    /** Since when all of it may differ, that entry, and something in it or below it. */
    long all;

    long entry;
    long inside;

    /** Whether evidence outdates all of it, or only something below it. */
    boolean allOutdated;

    boolean outdatedInside;

    /** Keeps only the valid marks, unless none is; returns whether any is. */
    boolean keep(Predicate<Mark> valid) {
      boolean any = marks.stream().anyMatch(valid);
      marks.removeIf(mark -> any && !valid.test(mark));
      return any;
    }

    boolean isDue() {
      return isAllDue() || isEntryDue() || isInsideDue();
    }

    boolean isOutdated() {
      return allOutdated || outdatedInside;
    }

    boolean isAllDue() {
      return all > 0 && marks.stream().noneMatch(mark -> mark.isComparison(all));
    }

    boolean isEntryDue() {
      return entry > 0 && ofEntry.stream().noneMatch(mark -> mark.isComparison(entry));
    }

    boolean isInsideDue() {
      return inside > 0
          && marks.stream().noneMatch(mark -> mark.isComparison(Math.max(all, inside)));
    }

    boolean isKnown() {
      return marks.stream().anyMatch(Mark::exists);
    }
  }

  private final Map<Inode, Entry> entries = new IdentityHashMap<>();

  /** The directories in which, or at which, the newest invalidations are, by id. */
  private final Map<Long, Long> invalidated = new HashMap<>();

  private final Map<Long, String> paths = new HashMap<>();
  private final Map<String, Long> ids = new HashMap<>();

  /** State index of the last invalidation; 0: there was none. */
  private final long newestInvalidation;

  private final boolean needed;
  private final SubdirectoryIndex arrivals;

  private Marks(long newestInvalidation, boolean needed, SubdirectoryIndex arrivals) {
    this.arrivals = arrivals;
    this.needed = needed;
    this.newestInvalidation = newestInvalidation;
  }

  /**
   * Reads what a replica has about the entries of mounts.
   *
   * @param needed whether to read it even if nothing was ever invalidated
   * @param arrivals of the leader; see {@link #isPassedOver}
   */
  static Marks read(
      AppliedView view, Namespace namespace, boolean needed, SubdirectoryIndex arrivals) {
    Marks marks = new Marks(sync(view, InodeRow.ROOT_ID).belowIndex(), needed, arrivals);
    if (marks.matter()) {
      for (String mountPoint : namespace.stores.keySet()) {
        byte[] key = KeyLayout.child(InodeRow.ROOT_ID, Paths.name(mountPoint));
        byte[] row = view.get(Family.CHILDREN, key);
        marks.entry(view, namespace.find(mountPoint), mountPoint, row);
      }
    }
    return marks;
  }

  private static SyncRow sync(AppliedView view, long id) {
    return SyncRow.decode(view.get(Family.SYNC, KeyLayout.id(id)));
  }

  /** Reads what is at a path and below it; since when something there may differ. */
  private long entry(AppliedView view, Inode node, String path, byte[] row) {
    Mark self = new Mark(InodeRow.syncedMillis(row), InodeRow.syncedIndex(row));
    if (!InodeRow.isDirectory(row)) {
      put(node, new Entry(self, Mark.NEVER, Mark.NEVER, 0, Map.of(), 0, 0, Evidence.NONE));
      return 0;
    }
    long id = InodeRow.id(row);
    ids.put(path, id);
    SyncRow sync = sync(view, id);
    long reparented =
        DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(id))).reparentIndex();
    Map<String, Long> names = new HashMap<>();
    try (RowCursor rows =
        view.scan(Family.STALE, KeyLayout.firstChild(id), KeyLayout.afterChildren(id))) {
      for (; rows.valid(); rows.next()) {
        names.put(KeyLayout.nameOf(rows.key()), KeyLayout.idOf(rows.value()));
      }
    }
    put(
        node,
        new Entry(
            self,
            new Mark(sync.childrenMillis(), sync.childrenIndex()),
            new Mark(
                sync.allMillis(),
                sync.allIndex(),
                Math.max(sync.allIndex(), sync.evidence().completeIndex())),
            sync.invalidatedIndex(),
            names,
            sync.belowIndex(),
            reparented,
            sync.evidence()));
    long deeper = 0;
    try (RowCursor rows = view.children(id)) {
      for (; rows.valid(); rows.next()) {
        String name = KeyLayout.nameOf(rows.key());
        Inode child = node == null || !node.directory ? null : node.children.get(name);
        deeper = Math.max(deeper, entry(view, child, Paths.child(path, name), rows.value()));
      }
    }
    if (sync.belowIndex() > deeper) {
      invalidated.put(id, sync.belowIndex());
      paths.put(id, path);
    }
    return sync.belowIndex();
  }

  private void put(Inode node, Entry entry) {
    if (node != null) {
      entries.put(node, entry);
    }
  }

  /** Whether the marks of all entries were read. */
  boolean matter() {
    return needed || hasInvalidations();
  }

  /** Whether a directory is known to have no mark of a whole listing. */
  boolean lacksListing(Inode directory) {
    return entries.containsKey(directory) && !entries.get(directory).children().exists();
  }

  /** Whether anything was ever given up, so that something may be due by itself. */
  boolean hasInvalidations() {
    return newestInvalidation > 0;
  }

  /**
   * The directories that were invalidated, or entries in them, since the earlier ones were read.
   *
   * @param moved ids of directories that were moved: what lay above them may have gone with them,
   *     and from where they are by now, so that nothing can be told
   */
  Set<String> invalidatedSince(Marks earlier, Set<Long> moved) {
    Set<String> since = new TreeSet<>();
    invalidated.forEach((id, index) -> {
      if (index > earlier.newestInvalidation && moved.isEmpty()) {
        since.add(paths.get(id));
      }
    });
    return since;
  }

  /**
   * Whether a request is due whatever it asks for: of what it shows, something was invalidated
   * after the newest comparison that covers it.
   */
  boolean isDue(Namespace namespace, String path, Depth depth) {
    Covering covering = matter() ? ofRequest(namespace, path, depth) : null;
    return covering != null && covering.isDue();
  }

  /** Whether evidence, or a new directory, makes a request due that may load. */
  boolean isOutdated(Namespace namespace, String path, Depth depth) {
    Covering covering = matter() ? ofRequest(namespace, path, depth) : null;
    return covering != null && covering.isOutdated();
  }

  private static boolean isLeaf(Inode node) {
    return node != null
        && node.directory
        && node.children.values().stream().noneMatch(child -> child.directory);
  }

  /**
   * A request below a file is due if that file is. A valid listing covers a directory without
   * subdirectories.
   */
  private Covering ofRequest(Namespace namespace, String path, Depth depth) {
    if (depth == Depth.ALL && isLeaf(namespace.find(path))) {
      Covering listing = covering(namespace, path, Depth.CHILDREN);
      if (listing != null && listing.isKnown() && !listing.isDue() && !listing.isOutdated()) {
        return listing;
      }
    }
    Covering covering = covering(namespace, path, depth);
    return covering != null || namespace.storeOf(path) == null
        ? covering
        : ofRequest(namespace, Paths.parent(path), Depth.SELF);
  }

  /** What a comparison looks at that is made because the path is due. */
  SyncModel.Scope scope(Namespace namespace, String path, Depth depth) {
    Covering covering = covering(namespace, path, depth);
    if (covering == null
        || covering.isAllDue()
        || covering.allOutdated
        || (covering.isDue() && !covering.isKnown())) {
      return directory -> isListed(namespace, directory) ? openIn(namespace, directory) : null;
    }
    boolean itself = isDue(namespace, path, Depth.SELF);
    return new SyncModel.Scope() {
      @Override
      public boolean isInsideOnly() {
        return true;
      }

      @Override
      public boolean isComparedItself() {
        return itself;
      }

      @Override
      public boolean leavesOutAllBelow(String directory) {
        Covering below = covering(namespace, directory, Depth.ALL);
        return depth == Depth.ALL
            && below != null
            && !below.isDue()
            && (below.isKnown()
                ? !below.isOutdated()
                : !directory.equals(path) && isPassedOver(namespace, directory));
      }

      @Override
      public List<String> insteadOfListing(String directory) {
        return isListed(namespace, directory) ? openIn(namespace, directory) : null;
      }
    };
  }

  /**
   * Whether a sync of its parent skips a directory that mkdir has created, and that nobody has
   * listed. The mark of the parent's subtree covers it, so only a leader that must scan for the
   * changed subdirectories lists it.
   */
  private boolean isPassedOver(Namespace namespace, String directory) {
    String parent = Paths.parent(directory);
    Covering all = covering(namespace, parent, Depth.ALL);
    Mark newest = all.marks.stream().max(Comparator.comparingLong(Mark::index)).orElse(Mark.NEVER);
    return lacksListing(namespace.find(directory))
        && isListed(namespace, parent)
        && !all.isAllDue()
        && !all.allOutdated
        && newest.exists()
        && arrivals.since(ids.get(parent), newest.isComparison(0) ? newest.index() : 0).isPresent()
        && !arrivals
            .since(ids.get(parent), newest.complete())
            .orElseThrow()
            .contains(Paths.name(directory));
  }

  private List<String> openIn(Namespace namespace, String directory) {
    return entries.getOrDefault(namespace.find(directory), Entry.NEW).open();
  }

  /**
   * Whether a comparison of all above a directory need not list it: somebody has, and it stands.
   */
  private boolean isListed(Namespace namespace, String path) {
    Covering covering = covering(namespace, path, Depth.CHILDREN);
    return covering != null && !covering.isAllDue() && !covering.allOutdated && covering.isKnown();
  }

  /**
   * A request is covered by the path's own mark of that depth or more; of the path alone, also by
   * the listing of the directory it lies in; by one of everything below a directory above, unless
   * one in between was renamed since, or what is asked for is a directory that nobody has listed
   * since it came. Null if a file is in the way, or the path is on no mount.
   */
  private Covering covering(Namespace namespace, String path, Depth depth) {
    if (namespace.storeOf(path) == null) {
      return null;
    }
    Covering found = new Covering();
    long reparented = 0;
    long outdated = 0;
    boolean listed = true;
    String mountPoint = namespace.storeOf(path).mountPoint;
    String next = null;
    boolean holder = true;
    for (String at = path; Paths.isUnder(at, mountPoint); at = Paths.parent(at)) {
      Inode node = namespace.find(at);
      boolean target = at.equals(path);
      if (node != null) {
        if (!node.directory && !target) {
          return null;
        }
        Entry entry = entries.getOrDefault(node, Entry.NEW);
        if (target) {
          ofTarget(found, entry, depth);
          listed = !node.directory || depth == Depth.SELF || entry.children().exists();
        } else {
          if (holder) {
            found.entry = entry.names().getOrDefault(next, 0L);
            found.ofEntry.add(entry.children());
            holder = false;
          }
          if (depth == Depth.SELF && at.equals(Paths.parent(path))) {
            found.marks.add(entry.children());
          }
          if (entry.all().index() >= reparented) {
            found.ofEntry.add(entry.all());
            if (listed) {
              found.marks.add(entry.all());
            }
          }
        }
        found.all = Math.max(found.all, entry.invalidated());
        if (!target || depth == Depth.ALL) {
          outdated = Math.max(outdated, entry.evidence().subtreeIndex());
        } else if (depth == Depth.CHILDREN) {
          outdated = entry.evidence().listingIndex();
        }
        reparented = Math.max(reparented, entry.reparented());
      }
      next = Paths.name(at);
    }
    long since = outdated;
    found.allOutdated = since > 0 && !found.keep(mark -> mark.isComparison(since));
    Inode directory = namespace.find(path);
    if (depth != Depth.SELF && directory != null && directory.directory && !found.allOutdated) {
      checkListings(found, entries.getOrDefault(directory, Entry.NEW), depth);
    }
    return found;
  }

  /** A subtree's mark must cover all arrivals. */
  private void checkListings(Covering found, Entry entry, Depth depth) {
    Evidence below = entry.evidence();
    if (depth != Depth.CHILDREN && (found.isKnown() || below.belowIndex() > 0)) {
      found.outdatedInside =
          !found.keep(mark ->
              mark.complete() >= below.arrivalIndex()
                  && (below.belowIndex() == 0 || mark.isComparison(below.belowIndex())));
    }
  }

  private static void ofTarget(Covering found, Entry entry, Depth depth) {
    found.ofEntry.add(entry.self());
    if (depth == Depth.SELF) {
      found.marks.add(entry.self());
    }
    if (depth != Depth.ALL) {
      found.marks.add(entry.children());
    }
    found.marks.add(entry.all());
    if (depth == Depth.CHILDREN) {
      found.inside =
          entry.open().stream().mapToLong(name -> entry.names().get(name)).max().orElse(0);
    } else if (depth == Depth.ALL) {
      found.inside = entry.below();
    }
  }

  /** A path was compared by itself just now, or the first on the way to it that is not there. */
  void comparedItself(Namespace namespace, String path) {
    String at = path;
    while (namespace.find(Paths.parent(at)) == null) {
      at = Paths.parent(at);
    }
    Inode parent = namespace.find(Paths.parent(at));
    Entry above = entries.get(parent);
    if (above != null && !above.names().isEmpty()) {
      Map<String, Long> names = new HashMap<>(above.names());
      names.remove(Paths.name(at));
      entries.put(
          parent,
          new Entry(
              above.self(),
              above.children(),
              above.all(),
              above.invalidated(),
              names,
              above.below(),
              above.reparented(),
              above.evidence()));
    }
    Inode node = namespace.find(path);
    if (node != null && namespace.storeOf(path).find(path) != null) {
      Entry entry = entries.getOrDefault(node, Entry.NEW);
      entries.put(
          node,
          new Entry(
              Mark.NOW,
              entry.children(),
              entry.all(),
              entry.invalidated(),
              entry.names(),
              entry.below(),
              entry.reparented(),
              entry.evidence()));
    }
  }
}
