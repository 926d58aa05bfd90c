package io.cadastre.server.sync.freshness;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.DirectoryKeys;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.Evidence;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.state.cache.DirectoryFacts;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The only reader of marks. It finds what they cover, without contacting the store. A request is
 * covered by the newest valid mark among these:
 *
 * <ul>
 *   <li>the path's own mark of at least the request's depth;
 *   <li>for SELF, the parent's CHILDREN mark;
 *   <li>an ALL mark of an ancestor on the same mount, unless a directory in between was renamed
 *       since, or the request lists a directory that was never listed.
 * </ul>
 *
 * <p>A mark's time is its age, and its state index decides whether it is valid. A newer
 * invalidation, or newer {@link Evidence}, overrides it. This class enforces the completeness rule:
 * an ALL mark is valid only if it covers every directory that has arrived below the path.
 *
 * <p>Every access to a mount comes here, so the state of directories comes from {@link
 * DirectoryFacts}.
 *
 * <p>A directory without subdirectories needs no ALL mark. A stored mark with the time 1 says that
 * its run compared no known entry: it satisfies the load type ONCE, but is too old for every
 * interval. An invalidation from format level 3 covers a whole subtree, and overrides the ALL marks
 * of all mounts.
 */
public final class Marks {
  /** The time of a stored mark whose run compared no known entry. No interval accepts it. */
  public static final long LOADED_MILLIS = SyncRow.LOADED_MILLIS;

  /** The time of a comparison that relies on something that was only loaded. */
  public static final long OLDEST_MILLIS = LOADED_MILLIS + 1;

  // Up to this size, a recursive read repeats the listings from before an upgrade.
  private static final long MAX_RELISTED_DIRECTORIES = 1_000;
  private static final long MAX_RELISTED_FILES = 100_000;

  /** Never compared. */
  static final Covering NEVER = new Covering(0, 0, 0, SyncDepth.SELF, 0);

  /** How much of a request its mark does not cover. */
  enum Invalid {
    NOTHING,
    /** Single entries, or something further below. The mark covers the rest. */
    INSIDE,
    ALL
  }

  /**
   * The newest mark for a request; index 0 if there is none.
   *
   * @param completeIndex the mark covers the arrivals up to this state index
   * @param depth of the mark
   * @param level the number of components of the path that has the mark
   * @param invalid what an invalidation overrides
   * @param outdated what evidence overrides
   * @param since the state index of the newest of those
   * @param evidenceBelow for a recursive request, the newest evidence in or below its directory
   */
  record Covering(
      long millis,
      long index,
      long completeIndex,
      SyncDepth depth,
      int level,
      Invalid invalid,
      Invalid outdated,
      long since,
      long evidenceBelow) {

    Covering(long millis, long index, long completeIndex, SyncDepth depth, int level) {
      this(
          millis,
          index,
          Math.max(index, completeIndex),
          depth,
          level,
          Invalid.NOTHING,
          Invalid.NOTHING,
          0,
          0);
    }

    /** Describes the mark, or what overrides it, for the path of the request. */
    String why(NamespacePath path) {
      if (invalidated()) {
        return "it was invalidated, because its store may have changed";
      }
      if (isOutdated()) {
        return "a sync has found a change that outdates it";
      }
      if (!exists()) {
        return "it was never compared with its store";
      }
      return switch (depth) {
        case SELF -> "its last lookup";
        case CHILDREN -> "the last listing of " + path.ancestor(level);
        case ALL -> "the last recursive sync of " + path.ancestor(level);
      };
    }

    boolean exists() {
      return index > 0;
    }

    boolean invalidated() {
      return invalid != Invalid.NOTHING;
    }

    boolean isOutdated() {
      return outdated != Invalid.NOTHING;
    }

    /** The larger of {@link #invalid} and {@link #outdated}. */
    Invalid uncovered() {
      return invalid.compareTo(outdated) > 0 ? invalid : outdated;
    }

    /** The cluster time of the comparison; 0 if it is unknown, or there was only a load. */
    long comparedMillis() {
      return exists() && millis > OLDEST_MILLIS ? millis : 0;
    }

    /**
     * Whether this mark is too old for a call that began at this time. At interval 0, only a mark
     * from after that time is not.
     */
    boolean isOld(long interval, long nowMillis) {
      return interval >= 0 && (!exists() || millis + interval <= nowMillis);
    }

    /** Whether known entries were compared, and not only missing ones loaded. */
    boolean compared() {
      return exists() && millis >= OLDEST_MILLIS;
    }

    private boolean comparedSince(long stateIndex) {
      return stateIndex == 0 || (compared() && index >= stateIndex);
    }

    private Covering fresher(Covering other) {
      return other.millis > millis || (other.millis == millis && other.index > index)
          ? other
          : this;
    }

    /** The age of a comparison from before cluster time was set back is unknown. */
    private Covering withoutTimeBefore(long repairIndex) {
      return index < repairIndex && millis > OLDEST_MILLIS
          ? new Covering(OLDEST_MILLIS, index, completeIndex, depth, level)
          : this;
    }

    private Covering withInvalid(Invalid what, long from) {
      return new Covering(
          millis, index, completeIndex, depth, level, what, outdated, from, evidenceBelow);
    }

    private Covering withOutdated(Invalid what, long from) {
      return new Covering(
          millis,
          index,
          completeIndex,
          depth,
          level,
          invalid,
          what,
          Math.max(since, from),
          evidenceBelow);
    }

    private Covering withEvidenceBelow(long newest) {
      return newest == evidenceBelow
          ? this
          : new Covering(
              millis, index, completeIndex, depth, level, invalid, outdated, since, newest);
    }
  }

  /** The marks for a request, and the state indexes of what may override them. */
  private static final class Found {
    final List<Covering> marks = new ArrayList<>();

    /** The target's own CHILDREN mark. */
    Covering listing = NEVER;

    /** The newest invalidation of the whole request. */
    long all;

    /** The newest invalidation of the path's entry in its directory. */
    long entry;

    /** The newest comparison of that entry. */
    long entryCompared;

    /** The newest invalidation in or below the directory, as far as the request shows it. */
    long inside;

    /** The newest evidence against the whole request. */
    long outdated;

    /** The newest comparison of the entry, by a lookup or by a listing of it or of its parent. */
    long directlyCompared;

    /** The target's own ALL mark. */
    Covering subtree = NEVER;

    void direct(Covering mark) {
      if (mark.compared()) {
        directlyCompared = Math.max(directlyCompared, mark.index());
      }
    }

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

    /** Removes the marks that are not valid, unless none would be left. */
    boolean keep(Predicate<Covering> valid) {
      if (marks.stream().noneMatch(valid)) {
        return false;
      }
      marks.removeIf(valid.negate());
      return true;
    }
  }

  private final DirectoryFacts facts;
  private final MarkBuffer marks;
  private final Failpoints failpoints;
  private final boolean trustsOldListings;

  /** If old listings are trusted: the directory that must still be compared for its ACL. */
  private final long topId;

  /**
   * @param marks null on a follower
   */
  public Marks(DirectoryFacts facts, MarkBuffer marks, Failpoints failpoints) {
    this(facts, marks, failpoints, false, 0);
  }

  private Marks(
      DirectoryFacts facts,
      MarkBuffer marks,
      Failpoints failpoints,
      boolean trustsOldListings,
      long topId) {
    this.facts = facts;
    this.marks = marks;
    this.failpoints = failpoints;
    this.trustsOldListings = trustsOldListings;
    this.topId = topId;
  }

  /**
   * A listing from before the upgrade to format level 7 or 8 may be wrong, so reads repeat it. A
   * recursive read of a large subtree does not: a `du` would list a whole bucket.
   */
  Marks forRead(AppliedView view, Read read) {
    if ((view.evidenceFrom() == 0 && view.aclsFrom() == 0)
        || read.depth() != SyncDepth.ALL
        || !read.isDirectory()) {
      return this;
    }
    long top = read.target().id();
    boolean small =
        view.totals(top).directories() <= MAX_RELISTED_DIRECTORIES
            && view.totals(top).files() <= MAX_RELISTED_FILES;
    return small ? this : new Marks(facts, marks, failpoints, true, top);
  }

  public DirectoryFacts facts() {
    return facts;
  }

  /**
   * What a run must do in a directory.
   *
   * @param subtree whether one mark may stand for the whole subtree
   * @param recent whether a mark is recent enough
   */
  Demand.Need need(
      AppliedView view,
      Resolution directory,
      NamespacePath mountPoint,
      boolean subtree,
      Predicate<Covering> recent) {
    Covering all = subtree ? covering(view, directory, mountPoint, SyncDepth.ALL) : NEVER;
    if (all.exists() && all.uncovered() == Invalid.NOTHING && recent.test(all)) {
      return new Demand.Need(Demand.Fresh.SUBTREE, all.millis(), List.of());
    }
    Covering listing = covering(view, directory, mountPoint, SyncDepth.CHILDREN);
    if (!listing.exists() || listing.uncovered() == Invalid.ALL || !recent.test(listing)) {
      return Demand.Need.LISTING;
    }
    List<String> invalid = listing.invalidated() ? stale(view, directory.id()).names() : List.of();
    return StaleEntries.areMany(invalid.size(), directory)
        ? new Demand.Need(Demand.Fresh.ENTRY, 0, List.of())
        : freshListing(
            view, directory, all.exists() && recent.test(all) ? all : NEVER, listing, invalid);
  }

  /**
   * If a recent mark covers most of the subtree, only the subdirectories that it does not cover are
   * left.
   */
  private Demand.Need freshListing(
      AppliedView view,
      Resolution directory,
      Covering all,
      Covering listing,
      List<String> invalid) {
    long upgraded = Math.max(view.evidenceFrom(), view.aclsFrom());
    boolean isReliable =
        all.exists()
            && all.uncovered() == Invalid.INSIDE
            && all.index() >= view.invalidatedIndex()
            && (upgraded == 0 || (trustsOldListings && all.index() >= upgraded));
    Optional<List<String>> changed =
        isReliable
            ? changedSubdirectories(
                view, directory.id(), all.compared() ? all.index() : 0, all.completeIndex())
            : Optional.empty();
    return new Demand.Need(
        Demand.Fresh.LISTING,
        changed.isPresent() ? Math.min(all.millis(), listing.millis()) : listing.millis(),
        invalid,
        changed);
  }

  /**
   * The subdirectories in or below which something has become invalid or outdated after one state
   * index, or has arrived after another, and perhaps more names. Empty if only a scan of the
   * directory can tell.
   */
  public Optional<List<String>> changedSubdirectories(
      AppliedView view, long directoryId, long invalidAfter, long arrivedAfter) {
    Optional<List<String>> invalid = facts.invalidBelow().since(directoryId, invalidAfter);
    Optional<List<String>> arrived = facts.arrivedBelow().since(directoryId, arrivedAfter);
    if (arrived.isEmpty()
        && SyncRow.of(view, directoryId).evidence().arrivalIndex() <= arrivedAfter) {
      arrived = Optional.of(List.of());
    }
    return invalid.isEmpty() || arrived.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Stream.concat(invalid.get().stream(), arrived.get().stream()).distinct().toList());
  }

  /** The invalid entries of a directory. */
  public StaleEntries stale(AppliedView view, long directoryId) {
    return new StaleEntries(view, marks, directoryId, facts.state(view, directoryId));
  }

  /**
   * Whether a directory has known entries, and a listing of it has been invalidated in whole or in
   * part.
   */
  boolean hasInvalidEntries(AppliedView view, Resolution directory, NamespacePath mountPoint) {
    return InodeRow.childCount(directory.row()) > 0
        && covering(view, directory, mountPoint, SyncDepth.CHILDREN).invalidated();
  }

  /** Whether evidence overrides the listing of a directory. */
  public boolean isListingOutdated(
      AppliedView view, Resolution directory, NamespacePath mountPoint) {
    return covering(view, directory, mountPoint, SyncDepth.CHILDREN).isOutdated();
  }

  /** Whether a change of this entry was announced, and has not been compared since. */
  public boolean isInvalid(AppliedView view, Resolution entry, NamespacePath mountPoint) {
    return covering(view, entry, mountPoint, SyncDepth.SELF).invalidated();
  }

  /**
   * The newest mark for a request, and what it does not cover.
   *
   * @param target resolved in this view
   * @param mountPoint of the path's mount; marks above it do not apply
   */
  Covering covering(
      AppliedView view, Resolution target, NamespacePath mountPoint, SyncDepth depth) {
    Found found = find(view, target, mountPoint, depth);
    Invalid outdated =
        found.outdated == 0 || found.keep(mark -> mark.comparedSince(found.outdated))
            ? Invalid.NOTHING
            : Invalid.ALL;
    long evidenceBelow = 0;
    if (depth != SyncDepth.SELF && target.isDirectory()) {
      long id = target.id();
      boolean old =
          !trustsOldListings
              && found.listing.exists()
              && found.listing.index() < view.evidenceFrom();
      if (depth == SyncDepth.CHILDREN) {
        found.inside = stale(view, id).newest();
        outdated = old ? Invalid.ALL : outdated;
      } else {
        SyncRow row = SyncRow.of(view, id);
        found.inside = row.belowIndex();
        evidenceBelow = row.evidence().belowIndex();
        if (outdated == Invalid.NOTHING && (old || !isComplete(view, found, row.evidence()))) {
          outdated = Invalid.INSIDE;
        }
      }
    }
    if (outdated != Invalid.ALL && mayLackAcls(view, found, target, mountPoint, depth)) {
      outdated = depth == SyncDepth.ALL && target.isDirectory() ? Invalid.INSIDE : Invalid.ALL;
    }
    boolean one = depth == SyncDepth.SELF || !target.exists();
    Covering best =
        best(found, one, depth == SyncDepth.ALL ? view.invalidatedIndex() : 0)
            .withEvidenceBelow(evidenceBelow);
    return outdated == Invalid.NOTHING ? best : best.withOutdated(outdated, found.outdated);
  }

  /**
   * Whether a request shows entries that were loaded without their ACLs, and not compared since.
   */
  public boolean mayLackAcls(
      AppliedView view, Resolution target, NamespacePath mountPoint, SyncDepth depth) {
    return view.aclsFrom() > 0
        && mayLackAcls(view, find(view, target, mountPoint, depth), target, mountPoint, depth);
  }

  /** The ALL marks of ancestors prove nothing here: their runs may have trusted old listings. */
  private boolean mayLackAcls(
      AppliedView view, Found found, Resolution target, NamespacePath mountPoint, SyncDepth depth) {
    long from = view.aclsFrom();
    if (from == 0 || !target.exists() || (trustsOldListings && target.id() != topId)) {
      return false;
    }
    boolean compared =
        depth == SyncDepth.SELF || !target.isDirectory()
            ? found.directlyCompared >= from
            : found.listing.comparedSince(from)
                && (depth != SyncDepth.ALL
                    || trustsOldListings
                    || found.subtree.comparedSince(from));
    return !compared
        && view.mounts()
            .at(mountPoint)
            .filter(on -> predatesAcls(view, on, target.id()))
            .isPresent();
  }

  /**
   * Whether an inode was loaded before the upgrade to format level 8, from a store that may have
   * ACLs. The URI decides, because a follower opens no store.
   */
  static boolean predatesAcls(AppliedView view, MountPoint mount, long inodeId) {
    return inodeId < view.firstAclInodeId()
        && (mount.storeUri().startsWith("hdfs:") || mount.storeUri().startsWith("file:"));
  }

  /** Whether an ALL mark covers all arrivals and evidence below, or a plain load is enough. */
  private boolean isComplete(AppliedView view, Found found, Evidence below) {
    long arrival = failpoints.skips(Failpoints.Point.SYNC_ARRIVAL) ? 0 : below.arrivalIndex();
    return (found.marks.isEmpty() && below.belowIndex() == 0)
        || found.keep(mark ->
            mark.completeIndex() >= arrival
                && mark.comparedSince(below.belowIndex())
                && mark.index() >= view.evidenceFrom());
  }

  /**
   * When a directory was last compared to this depth, in cluster time, whether or not single
   * entries have been invalidated since; 0 if it never was.
   */
  public long listedMillis(
      AppliedView view, Resolution directory, NamespacePath mountPoint, SyncDepth depth) {
    Found found = find(view, directory, mountPoint, depth);
    return freshest(found.marks, found.all).comparedMillis();
  }

  /** The newest evidence in or below a directory, if it is newer than the directory's ALL mark. */
  public OptionalLong evidenceSinceSubtreeMark(AppliedView view, long directoryId) {
    SyncRow row = SyncRow.of(view, directoryId);
    long newest = row.evidence().belowIndex();
    return row.allIndex() > 0 && newest > row.allIndex()
        ? OptionalLong.of(newest)
        : OptionalLong.empty();
  }

  /** The state index of a directory's last journaled listing; 0 if it has none. */
  public long listedIndex(AppliedView view, long directoryId) {
    return SyncRow.of(view, directoryId).childrenIndex();
  }

  /** Whether an entry may have left a directory since its last journaled listing. */
  public boolean hasRemovalSinceListing(AppliedView view, long directoryId) {
    return facts.state(view, directoryId).removalIndex()
        > SyncRow.of(view, directoryId).childrenIndex();
  }

  /** Whether a directory was ever loaded to this depth, whatever has happened since. */
  public boolean wasLoaded(
      AppliedView view, Resolution directory, NamespacePath mountPoint, SyncDepth depth) {
    return !find(view, directory, mountPoint, depth).marks.isEmpty();
  }

  /** Whether every directory of a subtree has been listed, however long ago. */
  public boolean isSubtreeLoaded(AppliedView view, Resolution top, NamespacePath mountPoint) {
    long arrival = SyncRow.of(view, top.id()).evidence().arrivalIndex();
    return (view.totals(top.id()).directories() == 0 && isListed(view, top.id()))
        || find(view, top, mountPoint, SyncDepth.ALL).marks.stream()
            .anyMatch(mark -> mark.completeIndex() >= arrival);
  }

  /** Whether a directory has a CHILDREN mark of its own, valid or not. */
  public boolean isListed(AppliedView view, long directoryId) {
    return has(view, directoryId, PutSyncMark.Depth.CHILDREN);
  }

  /** Whether a directory has a journaled CHILDREN mark of its own, valid or not. */
  static boolean isListed(DirectoryState directory) {
    return directory.childrenIndex() > 0;
  }

  /** Whether a directory has a mark of this depth, valid or not. */
  public boolean has(AppliedView view, long directoryId, PutSyncMark.Depth depth) {
    if (marks != null && marks.find(view, directoryId, depth) != null) {
      return true;
    }
    SyncRow row = SyncRow.of(view, directoryId);
    return (depth == PutSyncMark.Depth.ALL ? row.allIndex() : row.childrenIndex()) > 0;
  }

  /** A directory's newest key mark. */
  public KeyMark keys(AppliedView view, long directoryId, DirectoryKeys row) {
    MarkBuffer.Mark buffered =
        marks == null ? null : marks.find(view, directoryId, PutSyncMark.Depth.KEYS);
    return buffered != null && buffered.index() >= row.getMark().getStateIndex()
        ? buffered.keys()
        : row.getMark();
  }

  /** Whether a listing or a buffered lookup has compared an entry since this index. */
  static boolean isCompared(StaleEntries entries, String name, long since) {
    DirectoryState state = entries.state();
    if (state.childrenMillis() > LOADED_MILLIS && state.childrenIndex() >= since) {
      return true;
    }
    MarkBuffer marks = entries.marks();
    MarkBuffer.Mark listed =
        marks == null
            ? null
            : marks.find(entries.view(), entries.directoryId(), PutSyncMark.Depth.CHILDREN);
    return (marks != null && marks.isCompared(entries.view(), entries.directoryId(), name, since))
        || (listed != null && listed.millis() > LOADED_MILLIS && listed.index() >= since);
  }

  /** Collects what the path and its ancestors record, but nothing from inside the path. */
  private Found find(
      AppliedView view, Resolution target, NamespacePath mountPoint, SyncDepth depth) {
    Found found = new Found();
    Overrides overrides = Overrides.NONE;
    boolean listed = true;
    NamespacePath path = target.path();
    if (target.exists()) {
      Covering self = self(view, target);
      found.ofEntry(self);
      found.direct(self);
      if (depth == SyncDepth.SELF) {
        found.add(self);
      }
      if (target.isDirectory()) {
        DirectoryState state = facts.state(view, target.id());
        ofDirectory(view, found, state, target, depth);
        listed = found.listing.exists() || depth == SyncDepth.SELF;
        overrides =
            switch (depth) {
              case SELF -> Overrides.ofStatus(state);
              case CHILDREN -> Overrides.ofListing(state);
              case ALL -> Overrides.ofSubtree(state);
            };
      }
    }
    int last = target.directories().size() - 1;
    for (int i = last; i >= mountPoint.depth(); i--) {
      long id = target.directories().get(i).id();
      DirectoryState state = facts.state(view, id);

      if (i == last) {
        Covering children = children(view, state, id, i);
        found.ofEntry(children);
        found.direct(children);
        found.entry =
            Math.max(
                Overrides.ofEntries(state),
                new StaleEntries(view, marks, id, state).since(path.component(i)));
        if (i == path.depth() - 1 && depth == SyncDepth.SELF) {
          found.add(children);
        }
      }
      Covering all = all(view, state, id, i);
      if (all.index() >= overrides.moved()) {
        found.ofEntry(all);
        if (listed) {
          found.add(all);
        }
      }
      overrides = overrides.and(Overrides.ofSubtree(state));
    }
    found.all = overrides.invalidated();
    found.outdated = overrides.outdated();
    return found;
  }

  private void ofDirectory(
      AppliedView view, Found found, DirectoryState state, Resolution target, SyncDepth depth) {
    found.listing = children(view, state, target.id(), target.path().depth());
    if (depth != SyncDepth.ALL) {
      found.add(found.listing);
    }
    found.direct(found.listing);
    found.subtree = all(view, state, target.id(), target.path().depth());
    found.add(found.subtree);
  }

  /**
   * The freshest mark that no invalidation overrides, or else what is invalid.
   *
   * @param one whether the request is about a single entry
   * @param anywhere the newest invalidation of format level 3, which ancestors do not record
   */
  private static Covering best(Found found, boolean one, long anywhere) {
    Covering standing = freshest(found.marks, found.all);
    long entry = found.entry > found.entryCompared ? found.entry : 0;
    if ((found.all > 0 && !standing.compared()) || (one && entry > 0)) {
      return standing.withInvalid(Invalid.ALL, Math.max(found.all, entry));
    }
    long inside = Math.max(found.inside, anywhere);
    Covering sure = freshest(found.marks, Math.max(found.all, inside));
    if (entry == 0 && (inside == 0 || sure.compared())) {
      return sure;
    }
    if (standing.exists()) {
      return standing.withInvalid(Invalid.INSIDE, Math.max(inside, entry));
    }
    // A plain load would not compare the known entries.
    return found.inside > 0 || entry > 0
        ? standing.withInvalid(Invalid.ALL, Math.max(found.inside, entry))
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

  private Covering self(AppliedView view, Resolution target) {
    Covering own =
        new Covering(
            InodeRow.syncedMillis(target.row()),
            InodeRow.syncedIndex(target.row()),
            0,
            SyncDepth.SELF,
            target.path().depth());
    return newer(view, own, target.id(), PutSyncMark.Depth.SELF);
  }

  private Covering children(AppliedView view, DirectoryState state, long id, int level) {
    return newer(
        view,
        new Covering(state.childrenMillis(), state.childrenIndex(), 0, SyncDepth.CHILDREN, level),
        id,
        PutSyncMark.Depth.CHILDREN);
  }

  private Covering all(AppliedView view, DirectoryState state, long id, int level) {
    return newer(
        view,
        new Covering(
            state.allMillis(), state.allIndex(), state.completeIndex(), SyncDepth.ALL, level),
        id,
        PutSyncMark.Depth.ALL);
  }

  private Covering newer(AppliedView view, Covering journaled, long id, PutSyncMark.Depth depth) {
    MarkBuffer.Mark waiting = marks == null ? null : marks.find(view, id, depth);

    return waiting == null || waiting.index() < journaled.index()
        ? journaled.withoutTimeBefore(view.timeRepairs().index())
        : new Covering(
            waiting.millis(),
            waiting.index(),
            waiting.completeIndex(),
            journaled.depth(),
            journaled.level());
  }
}
