package io.cadastre.server.sync.freshness;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.transaction.CreatedDirectories;
import io.cadastre.server.transaction.KeyHistory;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.List;
import java.util.Optional;

/**
 * Finds the invalid paths that a background sync should compare. An invalid subtree is compared in
 * one run. That run lists everything, so it is only for subtrees that were loaded completely.
 * Thread-safe.
 *
 * <p>On a mount with events, a directory is compared only for a feed, or for a recent reader of its
 * entries or totals. Otherwise it stays invalid until it is read, and one sync then covers all of
 * its events.
 *
 * <p>Keys that a client has written under a lease are left to their first reader, so that such a
 * write costs no more requests than on the bare store. So are open uploads, and the directories
 * that the cluster has created for them.
 */
public record Backlog(SyncRules rules, Marks marks, KeyHistory keys, CreatedDirectories created) {
  /** What a directory needs. All but SUBTREE leave its subdirectories to be inspected. */
  public enum Need {
    NOTHING,
    LOOKUPS,
    LISTING,
    SUBTREE
  }

  /**
   * A directory in or below which something may be invalid.
   *
   * @param names the entries to look up, for {@link Need#LOOKUPS}
   */
  public record Finding(NamespacePath path, long id, Need need, List<String> names) {}

  /**
   * Inspects a directory. One that was never listed is new if its parent was loaded completely, and
   * is then loaded with all its contents.
   *
   * @param handledIndex invalidations of whole directories up to this state index are ignored
   * @return empty if nothing in or below it needs a comparison, or it has left this mount
   */
  public Optional<Finding> inspect(
      AppliedView view, MountPoint mount, NamespacePath path, long handledIndex) {
    if (view.mounts()
        .resolve(path)
        .filter(on -> on.mount().mountId() == mount.mountId())
        .isEmpty()) {
      return Optional.empty();
    }
    long id = rules.directoryId(view, path).orElse(0L);
    if (id == 0) {
      return Optional.empty();
    }
    DirectoryState state = marks.facts().state(view, id);
    boolean isWholeInvalid = Overrides.ofSubtree(state).invalidated() > handledIndex;
    boolean hasInvalidEntries = state.staleNames() > 0 || Overrides.ofEntries(state) > handledIndex;
    if (Marks.isListed(state) && !isWholeInvalid && !hasInvalidEntries) {
      return Optional.of(new Finding(path, id, Need.NOTHING, List.of()));
    }
    Resolution target = rules.require(view, path);
    boolean listed = marks.wasLoaded(view, target, mount.path(), SyncDepth.CHILDREN);
    boolean isNew = !listed && !path.equals(mount.path()) && isComplete(view, mount, path.parent());
    if (isNew
        && created.contains(id)
        && !isWholeInvalid
        && Overrides.ofEntries(state) <= handledIndex
        && areLeftToReaders(view, mount, path, marks.stale(view, id).names())) {
      return Optional.of(new Finding(path, id, Need.NOTHING, List.of()));
    }
    if (isNew
        || (isWholeInvalid
            && marks.wasLoaded(view, target, mount.path(), SyncDepth.ALL)
            && marks.covering(view, target, mount.path(), SyncDepth.ALL).invalid()
                == Marks.Invalid.ALL)) {
      if (isWanted(view, mount, path) || (isNew && isWanted(view, mount, path.parent()))) {
        return Optional.of(new Finding(path, id, Need.SUBTREE, List.of()));
      }
      return Optional.of(new Finding(path, id, Need.NOTHING, List.of()));
    }
    return Optional.of(
        listed && hasInvalidEntries && isWanted(view, mount, path)
            ? ofEntries(view, mount, target)
            : new Finding(path, id, Need.NOTHING, List.of()));
  }

  private boolean isWanted(AppliedView view, MountPoint mount, NamespacePath directory) {
    return !view.image(EventRows.TABLE).all().contains(mount.mountId())
        || rules.readPaths().wasRead(directory)
        || FeedRows.all(view).stream()
            .map(FeedRows::path)
            .anyMatch(feed -> feed.isPrefixOf(directory) || directory.isPrefixOf(feed));
  }

  private Finding ofEntries(AppliedView view, MountPoint mount, Resolution directory) {
    NamespacePath path = directory.path();
    Marks.Covering entries = marks.covering(view, directory, mount.path(), SyncDepth.CHILDREN);
    if (entries.invalid() == Marks.Invalid.ALL) {
      return new Finding(path, directory.id(), Need.LISTING, List.of());
    }
    List<String> names =
        entries.invalidated() ? marks.stale(view, directory.id()).names() : List.of();
    if (names.isEmpty() || areLeftToReaders(view, mount, path, names)) {
      return new Finding(path, directory.id(), Need.NOTHING, List.of());
    }
    return new Finding(
        path,
        directory.id(),
        StaleEntries.areMany(names.size(), directory) ? Need.LISTING : Need.LOOKUPS,
        names);
  }

  /**
   * Whether a directory is in a subtree that was loaded completely, however it has arrived there.
   * The mark of an ancestor does not cover a renamed directory, but its new entries are wanted too.
   */
  public boolean isComplete(AppliedView view, MountPoint mount, NamespacePath path) {
    return rules
        .directory(view, path)
        .filter(found ->
            marks.has(view, found.id(), PutSyncMark.Depth.ALL)
                || found.directories().stream()
                    .skip(mount.path().depth())
                    .anyMatch(above -> marks.has(view, above.id(), PutSyncMark.Depth.ALL)))
        .isPresent();
  }

  /**
   * The subdirectories that are worth inspecting; empty if only a scan with {@link #isCandidate}
   * can tell.
   */
  public Optional<List<String>> candidates(
      AppliedView view, MountPoint mount, Finding parent, long handledIndex) {
    return marks
        .changedSubdirectories(view, parent.id(), handledIndex, handledIndex)
        .or(() ->
            rules
                .directory(view, parent.path())
                .flatMap(found -> candidatesAfterMark(view, mount, found, handledIndex)));
  }

  /** The first pass of a term has handled nothing, but the last recursive sync has. */
  private Optional<List<String>> candidatesAfterMark(
      AppliedView view, MountPoint mount, Resolution directory, long handledIndex) {
    Marks.Covering all = marks.covering(view, directory, mount.path(), SyncDepth.ALL);
    if (!all.invalidated() || view.totals(directory.id()).directories() == 0) {
      return Optional.of(List.of());
    }
    return marks.changedSubdirectories(
        view,
        directory.id(),
        Math.max(handledIndex, all.compared() ? all.index() : 0),
        Math.max(handledIndex, all.completeIndex()));
  }

  /** With store events, another program's change may have invalidated the same name. */
  private boolean areLeftToReaders(
      AppliedView view, MountPoint mount, NamespacePath directory, List<String> names) {
    return mount.options().stream().noneMatch(option -> option.name().startsWith("s3.events."))
        && names.stream()
            .allMatch(name ->
                NameStates.fits(directory, name)
                    && NamespacePath.isValidComponent(name)
                    && (keys.wasWritten(directory.child(name))
                        || (mount.isS3() && WriteLeases.isHeld(view, directory.child(name)))));
  }

  /** Whether a subdirectory is worth inspecting. */
  public boolean isCandidate(
      AppliedView view, boolean parentComplete, long directoryId, long handledIndex) {
    return SyncRow.of(view, directoryId).belowIndex() > handledIndex
        || (parentComplete && !marks.isListed(view, directoryId));
  }
}
