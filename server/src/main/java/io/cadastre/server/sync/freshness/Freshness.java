package io.cadastre.server.sync.freshness;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.cache.DirectoryFacts;
import io.cadastre.server.cache.DirectoryState;
import io.cadastre.server.transaction.Resolution;
import java.util.ArrayList;
import java.util.List;

/**
 * When a path was last compared with its store, from journaled marks and those still waiting. A
 * request at some depth is covered by the newest of: the path's own mark of that depth or more; for
 * SELF, the parent's mark of CHILDREN or more; an ancestor's ALL mark, unless a directory in
 * between got a new parent since, or the path is a directory that nobody has listed yet and thus
 * came later. Marks do not reach across mounts.
 *
 * <p>A mark's time says how old the comparison is; its index, that nothing that had happened by
 * then breaks it. Of those that are not broken the one with the latest time counts.
 *
 * <p>An invalidation says that the store may differ: of one entry, of all entries of a directory,
 * or of a directory and all below it. It breaks what is older of the marks that cover just that,
 * and asks for a comparison whatever the interval is. The directories above say that something
 * below them is invalid, so that who asks for everything below a path goes only there.
 *
 * <p>Every access to a mount comes here, so the directories' rows come from {@link DirectoryFacts},
 * and no text is built before a caller asks for it.
 */
public final class Freshness {
  /** Time of a mark that notes only that something was loaded: no interval takes it for fresh. */
  public static final long LOADED_MILLIS = SyncRow.LOADED_MILLIS;

  /** The earliest time of a comparison, as of one that rests on what was only loaded. */
  public static final long OLDEST_MILLIS = LOADED_MILLIS + 1;

  /** Never compared. */
  public static final Covering NEVER = new Covering(0, 0, SyncDepth.SELF, 0);

  /** How much of what a request is about was said to differ since it was last compared. */
  public enum Invalid {
    NOTHING,
    /** Single entries, or something further below: the mark stands for all else. */
    INSIDE,
    ALL
  }

  /**
   * The newest mark that covers a request; index 0 if there is none.
   *
   * @param invalid what must be compared whatever the interval
   * @param since state index since which that may differ
   * @param depth of the mark
   * @param level the number of components of the path that has the mark
   */
  public record Covering(
      long millis, long index, Invalid invalid, long since, SyncDepth depth, int level) {
    Covering(long millis, long index, SyncDepth depth, int level) {
      this(millis, index, Invalid.NOTHING, 0, depth, level);
    }

    /** Describes the mark or the invalidation, for the path of the request. */
    public String why(NamespacePath path) {
      if (invalidated()) {
        return "it was invalidated, because its store may have changed";
      }
      if (!exists()) {
        return "it was never compared with its store";
      }
      return switch (depth) {
        case SELF -> "the path itself";
        case CHILDREN -> "children of " + path.ancestor(level);
        case ALL -> "everything below " + path.ancestor(level);
      };
    }

    public boolean exists() {
      return index > 0;
    }

    public boolean invalidated() {
      return invalid != Invalid.NOTHING;
    }

    /** When that was, in cluster time; 0 if it is not known or there was at most a load. */
    public long comparedMillis() {
      return exists() && millis > OLDEST_MILLIS ? millis : 0;
    }

    /** Whether what is known was compared, and not only what is missing loaded. */
    boolean compared() {
      return exists() && millis >= OLDEST_MILLIS;
    }

    private Covering fresher(Covering other) {
      return other.millis > millis || (other.millis == millis && other.index > index)
          ? other
          : this;
    }

    private Covering but(Invalid what, long from) {
      return new Covering(millis, index, what, from, depth, level);
    }
  }

  /** Marks that cover a request, and invalidations that may break them. */
  private static final class Found {
    final List<Covering> marks = new ArrayList<>();

    /** State index since which all of it may differ. */
    long all;

    /** The same of the entry by which the path hangs, or would hang, in its directory. */
    long entry;

    /** State index of the last comparison of that entry. */
    long entryCompared;

    /** The same of anything that the request shows besides, in the directory or below it. */
    long inside;

    void add(Covering mark) {
      if (mark.exists()) {
        marks.add(mark);
      }
    }

    void ofEntry(Covering mark) {
      if (mark.compared()) {
        entryCompared = Math.max(entryCompared, mark.index());
      }
    }
  }

  private final DirectoryFacts facts;
  private final MarkBuffer marks;

  /**
   * @param marks null on a replica that does not lead
   */
  public Freshness(DirectoryFacts facts, MarkBuffer marks) {
    this.facts = facts;
    this.marks = marks;
  }

  /**
   * The newest mark that covers this request.
   *
   * @param target resolved in this view
   * @param mountPoint where the path's mount hangs; marks above it do not count
   */
  public Covering covering(
      AppliedView view, Resolution target, NamespacePath mountPoint, SyncDepth depth) {
    Found found = find(view, target, mountPoint, depth);
    if (depth != SyncDepth.SELF && target.isDirectory()) {
      long id = target.id();
      found.inside =
          depth == SyncDepth.ALL
              ? belowIndex(view, id)
              : new StaleEntries(view, marks, id, facts.state(view, id)).newest();
    }
    boolean one = depth == SyncDepth.SELF || !target.exists();
    return best(found, one, depth == SyncDepth.ALL ? view.invalidatedIndex() : 0);
  }

  /**
   * When a directory's entries were last compared, in cluster time, whether or not single entries
   * have been invalidated since; 0 if they never were.
   */
  public long listedMillis(AppliedView view, Resolution directory, NamespacePath mountPoint) {
    Found found = find(view, directory, mountPoint, SyncDepth.CHILDREN);
    return freshest(found.marks, found.all).comparedMillis();
  }

  /** Whether a directory was ever loaded to this depth, whatever was invalidated since. */
  public boolean wasLoaded(
      AppliedView view, Resolution directory, NamespacePath mountPoint, SyncDepth depth) {
    return !find(view, directory, mountPoint, depth).marks.isEmpty();
  }

  /** The marks and invalidations of the path and its ancestors; nothing of what is inside it. */
  private Found find(
      AppliedView view, Resolution target, NamespacePath mountPoint, SyncDepth depth) {
    Found found = new Found();
    long reparented = 0;
    boolean listed = true;
    NamespacePath path = target.path();
    if (target.exists()) {
      Covering self = self(target);
      found.ofEntry(self);
      if (depth == SyncDepth.SELF) {
        found.add(self);
      }
      if (target.isDirectory()) {
        DirectoryState state = facts.state(view, target.id());
        listed = ofDirectory(found, state, target, depth) || depth == SyncDepth.SELF;
        reparented = state.reparentIndex();
      }
    }
    // From the directory above upwards, while still inside the mount.
    int last = target.directories().size() - 1;
    for (int i = last; i >= mountPoint.depth(); i--) {
      long id = target.directories().get(i).id();
      DirectoryState state = facts.state(view, id);
      found.all = Math.max(found.all, state.invalidatedIndex());
      if (i == last) {
        Covering children = children(state, id, i);
        found.ofEntry(children);
        found.entry =
            Math.max(
                state.entriesIndex(),
                new StaleEntries(view, marks, id, state).since(path.component(i)));
        if (i == path.depth() - 1 && depth == SyncDepth.SELF) {
          found.add(children);
        }
      }
      Covering all = all(state, id, i);
      if (all.index() >= reparented) {
        found.ofEntry(all);
        if (listed) {
          found.add(all);
        }
      }
      reparented = Math.max(reparented, state.reparentIndex());
    }
    return found;
  }

  /** Adds what a directory says of itself; whether anybody has listed it. */
  private boolean ofDirectory(
      Found found, DirectoryState state, Resolution target, SyncDepth depth) {
    Covering children = children(state, target.id(), target.path().depth());
    if (depth != SyncDepth.ALL) {
      found.add(children);
    }
    found.add(all(state, target.id(), target.path().depth()));
    found.all = state.invalidatedIndex();
    if (depth == SyncDepth.CHILDREN) {
      found.all = Math.max(found.all, state.entriesIndex());
    }
    return children.exists();
  }

  /**
   * The mark of a directory's own children, if nothing above can have broken it; else NEVER. Takes
   * no walk up, so a run can ask it of each directory.
   */
  public Covering own(AppliedView view, Resolution directory) {
    long id = directory.id();
    Covering own = children(facts.state(view, id), id, directory.path().depth());
    long newest = Math.max(view.invalidatedIndex(), belowIndex(view, InodeRow.ROOT_ID));
    return newest == 0 || (own.compared() && own.index() >= newest) ? own : NEVER;
  }

  /**
   * The freshest that is not broken.
   *
   * @param one whether the request is about a single entry
   * @param anywhere the newest invalidation that may be below it, but is noted nowhere above: of
   *     format level 3
   */
  private static Covering best(Found found, boolean one, long anywhere) {
    Covering standing = freshest(found.marks, found.all);
    long entry = found.entry > found.entryCompared ? found.entry : 0;
    if ((found.all > 0 && !standing.compared()) || (one && entry > 0)) {
      return standing.but(Invalid.ALL, Math.max(found.all, entry));
    }
    long inside = Math.max(found.inside, anywhere);
    Covering sure = freshest(found.marks, Math.max(found.all, inside));
    if (entry == 0 && (inside == 0 || sure.compared())) {
      return sure;
    }
    if (standing.exists()) {
      return standing.but(Invalid.INSIDE, Math.max(inside, entry));
    }
    // Loading what is missing would leave what is known as it is.
    return found.inside > 0 || entry > 0
        ? standing.but(Invalid.ALL, Math.max(found.inside, entry))
        : standing;
  }

  private static Covering freshest(List<Covering> found, long broken) {
    Covering best = NEVER;
    for (Covering covering : found) {
      if (covering.index() >= broken) {
        best = best.fresher(covering);
      }
    }
    return best;
  }

  private Covering self(Resolution target) {
    Covering own =
        new Covering(
            InodeRow.syncedMillis(target.row()),
            InodeRow.syncedIndex(target.row()),
            SyncDepth.SELF,
            target.path().depth());
    return newer(own, target.id(), PutSyncMark.Depth.SELF);
  }

  private Covering children(DirectoryState state, long id, int level) {
    return newer(
        new Covering(state.childrenMillis(), state.childrenIndex(), SyncDepth.CHILDREN, level),
        id,
        PutSyncMark.Depth.CHILDREN);
  }

  private Covering all(DirectoryState state, long id, int level) {
    return newer(
        new Covering(state.allMillis(), state.allIndex(), SyncDepth.ALL, level),
        id,
        PutSyncMark.Depth.ALL);
  }

  private Covering newer(Covering journaled, long id, PutSyncMark.Depth depth) {
    MarkBuffer.Mark waiting = marks == null ? null : marks.find(id, depth);
    // As it will be once it is journaled.
    return waiting == null || waiting.index() < journaled.index()
        ? journaled
        : new Covering(waiting.millis(), waiting.index(), journaled.depth(), journaled.level());
  }

  private static long belowIndex(AppliedView view, long id) {
    return SyncRow.decode(view.get(Family.SYNC, KeyLayout.id(id))).belowIndex();
  }
}
