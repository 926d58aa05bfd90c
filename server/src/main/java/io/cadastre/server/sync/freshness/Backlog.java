package io.cadastre.server.sync.freshness;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.cache.DirectoryState;
import io.cadastre.server.cache.Overrides;
import io.cadastre.server.transaction.KeyHistory;
import java.util.List;
import java.util.Optional;

/**
 * Finds the invalid paths that a background sync should compare. An invalid subtree is compared in
 * one run, because the mass-delete guard must see all of its deletes together. That run lists
 * everything, so it is only for subtrees that were loaded completely. Thread-safe.
 *
 * <p>Keys that a client has written under a lease are left to their first reader, so that such a
 * write costs no more requests than on the bare store.
 */
public record Backlog(SyncRules rules, Marks marks, KeyHistory keys) {
  /** What a directory needs. All but SUBTREE leave its subdirectories to be inspected. */
  public enum Need {
    NOTHING,
    LOOKUPS,
    LISTING,
    SUBTREE
  }

  /**
   * A directory in or below which something is invalid.
   *
   * @param complete whether everything below it was loaded once
   */
  public record Finding(NamespacePath path, long id, boolean complete, Need need) {}

  /**
   * Inspects a directory.
   *
   * @param handledIndex invalidations of whole directories up to this state index are ignored
   * @param parentComplete whether everything below its parent was loaded once. A directory that was
   *     never listed is new then, and is loaded with all its contents.
   * @return empty if nothing in or below it needs a comparison, or it has left this mount
   */
  public Optional<Finding> inspect(
      AppliedView view,
      MountPoint mount,
      NamespacePath path,
      long handledIndex,
      boolean parentComplete) {
    Resolution target = rules.directory(view, path).orElse(null);
    if (target == null
        || view.mounts()
            .resolve(path)
            .filter(on -> on.mount().mountId() == mount.mountId())
            .isEmpty()) {
      return Optional.empty();
    }
    boolean listed = marks.wasLoaded(view, target, mount.path(), SyncDepth.CHILDREN);
    boolean complete = marks.wasLoaded(view, target, mount.path(), SyncDepth.ALL);
    Marks.Covering all = marks.covering(view, target, mount.path(), SyncDepth.ALL);
    Marks.Covering entries = marks.covering(view, target, mount.path(), SyncDepth.CHILDREN);
    DirectoryState state = marks.facts().state(view, target.id());
    Need need = Need.NOTHING;
    if (!listed && parentComplete) {
      need = Need.SUBTREE;
    } else if (!all.invalidated()) {
      return Optional.empty();
    } else if (complete
        && all.invalid() == Marks.Invalid.ALL
        && Overrides.ofSubtree(state).invalidated() > handledIndex) {
      need = Need.SUBTREE;
    } else if (listed
        && entries.invalidated()
        && (state.staleNames() > 0 || Overrides.ofEntries(state) > handledIndex)) {
      List<String> names = marks.stale(view, target.id()).names();
      if (entries.invalid() == Marks.Invalid.ALL) {
        need = Need.LISTING;
      } else if (!areLeftToReaders(mount, path, names)) {
        need = StaleEntries.areMany(names.size(), target) ? Need.LISTING : Need.LOOKUPS;
      }
    }
    return Optional.of(new Finding(path, target.id(), complete, need));
  }

  /** With store events, another program's change may have invalidated the same name. */
  private boolean areLeftToReaders(MountPoint mount, NamespacePath directory, List<String> names) {
    return !names.isEmpty()
        && mount.options().stream().noneMatch(option -> option.name().startsWith("s3.events."))
        && names.stream()
            .allMatch(
                name ->
                    NamespacePath.isValidComponent(name) && keys.wasWritten(directory.child(name)));
  }

  /** Whether a subdirectory is worth inspecting. */
  public boolean isCandidate(
      AppliedView view, Finding parent, long directoryId, long handledIndex) {
    return SyncRow.of(view, directoryId).belowIndex() > handledIndex
        || (parent.complete() && !marks.isListed(view, directoryId));
  }

  /** What the run for a finding must compare. */
  public Demand demand(Finding finding) {
    return finding.need() != Need.LOOKUPS
        ? Demand.EVERYTHING
        : (view, top) ->
            new Demand.Need(Demand.Fresh.LISTING, 0, marks.stale(view, top.id()).names());
  }
}
