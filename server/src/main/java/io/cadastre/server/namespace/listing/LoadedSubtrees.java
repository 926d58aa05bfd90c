package io.cadastre.server.namespace.listing;

import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.service.SyncService;
import java.util.List;
import java.util.stream.Stream;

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

  /** Whether a read of a subtree may have left a part of it unloaded. */
  public boolean maySkipLoad(
      AppliedView view, NamespacePath top, SyncOptions options, String staleReason) {
    return !staleReason.isEmpty()
        || sync.choices().loadType(view, top, options) == LoadType.NEVER
        || !sync.newestFreshness().rules().neverLoadedBelow(view, top, options).isEmpty();
  }

  /** Adds the time of the oldest comparison that a count relies on. */
  public CountResult withSyncedTime(AppliedView view, NamespacePath top, CountResult count) {
    CountResult.Builder dated = count.toBuilder();
    Freshness freshness = sync.newestFreshness();
    for (NamespacePath part : partsOnMounts(view, top)) {
      NamespacePath mountPoint = view.mounts().resolve(part).orElseThrow().mount().path();
      long millis =
          freshness
              .rules()
              .directory(view, part)
              .map(found -> {
                boolean flat = view.totals(found.id()).directories() == 0;
                SyncDepth depth = flat ? SyncDepth.CHILDREN : SyncDepth.ALL;
                return freshness.marks().listedMillis(view, found, mountPoint, depth);
              })
              .filter(listed -> listed > Marks.OLDEST_MILLIS)
              .orElse(0L);
      dated.setSyncedMillis(
          dated.hasSyncedMillis() ? Math.min(millis, dated.getSyncedMillis()) : millis);
    }
    return dated.build();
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

  boolean isLoaded(AppliedView view, NamespacePath top) {
    return partsOnMounts(view, top).stream().allMatch(part -> isLoadedOnItsMount(view, part));
  }

  /** The top of a subtree if it is on a mount, and the mount points below it. */
  private static List<NamespacePath> partsOnMounts(AppliedView view, NamespacePath top) {
    return Stream.concat(
            view.mounts().resolve(top).map(_ -> top).stream(),
            view.mounts().mountsBelow(top).stream().map(MountPoint::path))
        .toList();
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
