package io.cadastre.server.namespace.listing;

import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.service.SyncService;

/**
 * Decides which counts are complete, so that a response never reports what is not loaded as zero.
 * Sends no request to a store. Thread-safe.
 */
public final class LoadedSubtrees {
  private final SyncService sync;

  public LoadedSubtrees(SyncService sync) {
    this.sync = sync;
  }

  /** Whether a read that has not synced a subtree knows the child counts of its directories. */
  boolean hasChildCounts(AppliedView view, NamespacePath top, SyncOptions options) {
    return !sync.choices().choice(view, top, options).isExact() && isLoadedOnItsMount(view, top);
  }

  /** Marks the parts of a count that may lack entries of a store. */
  public CountResult withPartial(AppliedView view, NamespacePath top, CountResult count) {
    if (isLoaded(view, top)) {
      return count;
    }
    CountResult.Builder marked = count.toBuilder().setPartial(true);
    for (CountResult.Entry.Builder entry : marked.getLargestBuilderList()) {
      try {
        entry.setPartial(
            entry.getKind() == InodeKind.DIRECTORY && !isLoaded(view, top.child(entry.getName())));
      } catch (MetadataException pathTooLong) {
        entry.setPartial(true);
      }
    }
    return marked.build();
  }

  private boolean isLoaded(AppliedView view, NamespacePath top) {
    return isLoadedOnItsMount(view, top)
        && view.mounts().mountsBelow(top).stream()
            .allMatch(mount -> isLoadedOnItsMount(view, mount.path()));
  }

  private boolean isLoadedOnItsMount(AppliedView view, NamespacePath top) {
    Freshness freshness = sync.newestFreshness();
    return view.mounts()
        .resolve(top)
        .flatMap(on ->
            freshness
                .rules()
                .directory(view, top)
                .map(found -> freshness.marks().isSubtreeLoaded(view, found, on.mount().path())))
        .orElse(true);
  }
}
