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
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.cache.DirectoryEntry;
import io.cadastre.server.cache.DirectoryFacts;
import io.cadastre.server.cache.DirectoryState;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.freshness.PathState;
import io.cadastre.server.sync.freshness.StoreNeed;
import io.cadastre.server.sync.freshness.StoreNeeds;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.server.transaction.WriteLeases;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the rows of a directory equal the bucket's listing. They do if the directory is
 * fresh by the usual rules, and nothing has changed or outdated it since its {@link KeyMark}. Reads
 * one view.
 *
 * @param marks null on a follower
 */
public record KeyFreshness(
    AppliedView view,
    SyncOptions options,
    long nowMillis,
    StoreNeeds needs,
    SyncRules rules,
    Freshness freshness,
    MarkBuffer marks,
    DirectoryFacts facts) {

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
  record Verdict(KeyPage.Outcome outcome, KeyMark mark, Due due) {}

  Verdict of(NamespacePath path) {
    StoreNeeds.Read read = needs.read(view, path, SyncDepth.CHILDREN, options).orElseThrow();
    Resolution directory = read.target();
    DirectoryKeys row = KeyRows.of(view, directory.id());
    KeyMark mark = newestMark(directory.id(), row);
    if (view.mounts().holdsMountBelow(path)) {
      return new Verdict(KeyPage.Outcome.INEXACT, mark, null);
    }
    StoreNeed need = needs.of(view, read, freshness, null, nowMillis);
    if (!need.needed()
        && mark.getStateIndex() >= Math.max(row.getChangedIndex(), outdatedIndex(read))
        && mark.getMillis() >= need.state().covering().comparedMillis()
        && matchesRows(mark, directory)) {
      return new Verdict(
          mark.getInexact() ? KeyPage.Outcome.INEXACT : KeyPage.Outcome.SERVED, mark, null);
    }
    return holdsIncompleteFile(directory.id())
        ? new Verdict(KeyPage.Outcome.WRITING, mark, null)
        : new Verdict(KeyPage.Outcome.DUE, mark, due(read, need, mark));
  }

  /**
   * The newest state index at which the directory, or a subtree around it, was invalidated or
   * moved.
   */
  private long outdatedIndex(StoreNeeds.Read read) {
    DirectoryState own = facts.state(view, read.target().id());
    long index = Math.max(subtreeIndex(own), own.outdatedListingIndex());
    List<DirectoryEntry> above = read.target().directories();
    for (int i = read.mount().mount().path().depth(); i < above.size(); i++) {
      index = Math.max(index, subtreeIndex(facts.state(view, above.get(i).id())));
    }
    return index;
  }

  private KeyMark newestMark(long directoryId, DirectoryKeys row) {
    MarkBuffer.Mark buffered =
        marks == null ? null : marks.find(directoryId, PutSyncMark.Depth.KEYS);
    return buffered != null && buffered.index() >= row.getMark().getStateIndex()
        ? buffered.keys()
        : row.getMark();
  }

  private boolean isAlwaysDue(StoreNeeds.Read read) {
    return read.interval() == 0 || rules.loadType(view, read.path(), options) == LoadType.ALWAYS;
  }

  private static long subtreeIndex(DirectoryState state) {
    return Math.max(
        state.reparentIndex(), Math.max(state.invalidatedIndex(), state.outdatedSubtreeIndex()));
  }

  /** A buffered mark can be newer than the view, and some operations change only the namespace. */
  private boolean matchesRows(KeyMark mark, Resolution directory) {
    return mark.getStateIndex() > 0
        && mark.getAppliedIndex() <= view.stateIndex()
        && (mark.getInexact()
            || (mark.getEntries() == InodeRow.childCount(directory.row())
                && facts.state(view, directory.id()).removalIndex() <= mark.getAppliedIndex()));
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

  private Due due(StoreNeeds.Read read, StoreNeed need, KeyMark mark) {

    boolean marked = mark.getStateIndex() > 0;
    // A log is always due, but its first listing makes its table known.
    if (marked ? isAlwaysDue(read) : rules.loadType(view, read.path(), options) == LoadType.NEVER) {
      return null;
    }
    // With the caller's own interval, the sync may read the next directories ahead.
    boolean expired = SyncRules.isOld(read.interval(), need.state().covering(), nowMillis);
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
    if (rules.loadType(view, path, options) == LoadType.NEVER) {
      return Optional.empty();
    }
    StoreNeeds.Read read = needs.read(view, path, SyncDepth.SELF, options).orElseThrow();
    StoreNeed need = needs.of(view, read, freshness, null, nowMillis);
    boolean forced = !need.needed() && (need.state() == null || mayHideKeys(need.state()));
    return Optional.of(forced ? WriteLeases.due(options) : options);
  }

  /** A mark proves no absence if an entry was since removed, perhaps only from the namespace. */
  private boolean mayHideKeys(PathState state) {
    List<DirectoryEntry> above = state.target().directories();
    return facts.state(view, above.get(above.size() - 1).id()).removalIndex()
        > state.covering().index();
  }

  /** Whether a page can have shown this file, and no change of it has been announced since. */
  public boolean mayHaveServed(MountPoint mount, Resolution file) {
    KeyMark mark = newestMark(file.parentId(), KeyRows.of(view, file.parentId()));
    return mark.getStateIndex() > 0
        && !mark.getInexact()
        && !isAlwaysDue(
            needs.read(view, file.path().parent(), SyncDepth.CHILDREN, options).orElseThrow())
        && !file.body().getIncomplete()
        && !WriteLeases.isHeld(view, file.path())
        && !freshness.covering(view, file, mount.path(), SyncDepth.SELF).invalidated();
  }
}
