package io.cadastre.server.sync.keys;

import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.KeyRows;
import io.cadastre.journal.record.proto.DirectoryKeys;
import io.cadastre.journal.record.proto.KeyMark;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.transaction.KeyHistory.Servable;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the rows of a directory equal the bucket's listing. They do if the directory is
 * fresh by the usual rules, and nothing has changed or outdated it since its {@link KeyMark}. Reads
 * one view.
 *
 * <p>Inodes lack a directory's marker, and the keys that the namespace cannot hold. Only a whole
 * listing sees those, so only that writes a key mark.
 */
public record KeyFreshness(
    AppliedView view, SyncOptions options, long nowMillis, Freshness freshness) {
  /**
   * A sync that a page needs.
   *
   * @param entries the number of known entries at the path
   */
  public record Due(NamespacePath path, long entries, SyncOptions options) {}

  /**
   * The state of one directory.
   *
   * @param due null unless a sync can make the directory servable
   */
  record State(KeyPage.Outcome outcome, KeyMark mark, Due due) {}

  private Verdict check(NamespacePath path, SyncDepth depth) {
    // A cached absence says nothing about markers and odd keys.
    return freshness
        .withoutAbsentPaths()
        .check(view, new Query(path, depth, options, false), nowMillis);
  }

  private DirectoryState state(long directoryId) {
    return freshness.marks().facts().state(view, directoryId);
  }

  State of(NamespacePath path) {
    Verdict verdict = check(path, SyncDepth.CHILDREN);
    Read read = verdict.state().read();
    Resolution directory = read.target();
    DirectoryKeys row = KeyRows.of(view, directory.id());
    KeyMark mark = freshness.marks().keys(view, directory.id(), row);
    if (view.mounts().holdsMountBelow(path)) {
      return new State(KeyPage.Outcome.INEXACT, mark, null);
    }
    if (verdict.isFresh()
        && mark.getStateIndex() >= Math.max(row.getChangedIndex(), outdatedIndex(read))
        && mark.getStateIndex() >= view.timeRepairs().index()
        && mark.getMillis() >= verdict.state().comparedMillis()
        && matchesRows(mark, directory)) {
      return new State(
          mark.getInexact() ? KeyPage.Outcome.INEXACT : KeyPage.Outcome.SERVED, mark, null);
    }
    return holdsIncompleteFile(directory.id())
        ? new State(KeyPage.Outcome.WRITING, mark, null)
        : new State(KeyPage.Outcome.DUE, mark, due(read, verdict, mark));
  }

  /**
   * The newest state index at which the directory, or a subtree around it, was invalidated or
   * moved.
   */
  private long outdatedIndex(Read read) {
    Resolution directory = read.target();
    return Overrides.above(
            view, freshness.marks().facts(), directory.directories(), read.mountPoint().depth())
        .and(Overrides.ofListing(state(directory.id())))
        .newest();
  }

  private static boolean isAlwaysDue(Read read) {
    return read.interval() == 0 || read.loadType() == LoadType.ALWAYS;
  }

  /** A buffered mark can be newer than the view, and some operations change only the namespace. */
  private boolean matchesRows(KeyMark mark, Resolution directory) {
    return mark.getStateIndex() > 0
        && mark.getAppliedIndex() <= view.stateIndex()
        && !(mark.getKeepsDirectory() && hasChangedBelow(directory.id(), mark))
        && (mark.getInexact()
            || (mark.getEntries() == InodeRow.childCount(directory.row())
                && state(directory.id()).removalIndex() <= mark.getAppliedIndex()));
  }

  private boolean hasChangedBelow(long directoryId, KeyMark mark) {
    return SyncRow.of(view, directoryId).belowIndex() > mark.getStateIndex()
        || view.totals(directoryId).changeIndex() > mark.getAppliedIndex();
  }

  private boolean holdsIncompleteFile(long directoryId) {
    try (RowCursor files =
        view.scan(
            Family.INCOMPLETE,
            KeyLayout.firstChild(directoryId),
            KeyLayout.afterChildren(directoryId))) {
      return files.valid();
    }
  }

  private Due due(Read read, Verdict verdict, KeyMark mark) {

    boolean marked = mark.getStateIndex() > 0;
    // A log is always due, but its first listing makes its table known.
    if (marked ? isAlwaysDue(read) : read.loadType() == LoadType.NEVER) {
      return null;
    }
    // With the caller's own interval, the sync may read the next directories ahead.
    boolean expired =
        verdict.due().stream().anyMatch(due -> due.reason() == Verdict.Reason.EXPIRED);
    Resolution directory = read.target();
    return new Due(
        read.path(),
        InodeRow.childCount(directory.row()),
        expired ? options : WriteLeases.due(options));
  }

  /**
   * The options of the lookup that shows whether the store has a directory that the namespace
   * lacks; empty if none is allowed.
   */
  public Optional<SyncOptions> lookup(NamespacePath path) {
    Verdict verdict = check(path, SyncDepth.SELF);
    boolean forced =
        verdict.isFresh() && (verdict.state().target() == null || mayHideKeys(verdict.state()));
    return verdict.state().read().loadType() == LoadType.NEVER
        ? Optional.empty()
        : Optional.of(forced ? WriteLeases.due(options) : options);
  }

  /** A mark proves no absence if an entry was since removed, perhaps only from the namespace. */
  private boolean mayHideKeys(Verdict.PathState path) {
    List<DirectoryEntry> above = path.target().directories();
    return state(above.get(above.size() - 1).id()).removalIndex() > path.markIndex();
  }

  /** When a page can have shown this file. */
  public Servable servable(MountPoint mount, Resolution file, boolean staleMount) {
    Query listing = new Query(file.path().parent(), SyncDepth.CHILDREN, options);
    if (freshness.rules().read(view, listing).map(KeyFreshness::isAlwaysDue).orElse(true)) {
      return Servable.NEVER;
    }
    return !staleMount && isCurrent(mount, file) ? Servable.NOW : Servable.EARLIER;
  }

  /** Whether the file's directory was listed exactly, and no change of it was announced since. */
  private boolean isCurrent(MountPoint mount, Resolution file) {
    KeyMark mark = freshness.marks().keys(view, file.parentId(), KeyRows.of(view, file.parentId()));
    return mark.getStateIndex() > 0
        && !mark.getInexact()
        && NameStates.describesStore(file.body())
        && !WriteLeases.isHeld(view, file.path())
        && !freshness.marks().isInvalid(view, file, mount.path());
  }
}
