package io.cadastre.server.namespace;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.service.ChangeSyncs;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.ufs.spi.UfsException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Records the difference between the namespace and a store for which a change was refused, whatever
 * the sync interval. Its steps run one after the other, and never block.
 */
final class StoreDifference {
  static final SyncOptions NOW =
      SyncOptions.newBuilder().setIntervalMillis(MountFreshness.EXACT).build();

  /** The namespace has allowed the change, so a store that responds with one of these differs. */
  private static final Set<ErrorCode> CONFLICTS =
      Set.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.ALREADY_EXISTS,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.NOT_EMPTY,
          ErrorCode.INODE_CHANGED,
          ErrorCode.OUT_OF_SYNC);

  /** Enough for a rename. The further directories of a batch are only outdated. */
  private static final int MAX_COMPARED_PLACES = 2;

  private final Leadership leadership;
  private final SyncRules rules;
  private final ChangeSyncs syncs;
  private final Set<NamespacePath> compared = new HashSet<>();

  StoreDifference(Leadership leadership, SyncRules rules, ChangeSyncs syncs) {
    this.leadership = leadership;
    this.rules = rules;
    this.syncs = syncs;
  }

  /**
   * The paths at or above which the store differs; empty if the refusal has another cause.
   *
   * @param paths those on which the change depends
   */
  static List<NamespacePath> places(MetadataException refusal, List<NamespacePath> paths) {
    String stale = refusal.context().get(ErrorInfos.STALE);
    if (stale != null) {
      NamespacePath place = NamespacePath.of(stale);
      boolean onTheWay =
          paths.size() <= MAX_COMPARED_PLACES && paths.stream().anyMatch(place::isPrefixOf);
      return onTheWay ? paths : List.of(place);
    }
    return refusal.getCause() instanceof UfsException && CONFLICTS.contains(refusal.code())
        ? paths
        : List.of();
  }

  /** Syncs the places, and outdates the listings of those that are directories. */
  CompletableFuture<?> record(CallContext call, List<NamespacePath> places) {
    List<JournalRecord> records = new ArrayList<>();
    try (AppliedView view = leadership.view()) {
      for (NamespacePath place : places) {
        rules
            .directoryId(view, place)
            .ifPresent(id -> records.addAll(EvidenceRule.outdatedListing(id)));
      }
    }
    CompletableFuture<?> done = append(records);
    for (NamespacePath place : places.subList(0, Math.min(MAX_COMPARED_PLACES, places.size()))) {
      done =
          done.thenCompose(unused -> compare(place)).thenCompose(unused -> listKept(call, place));
    }
    return done;
  }

  /**
   * The lookup of a directory that is kept without keys removes none of its files. While they are
   * known, a change expects the bucket to have the directory.
   */
  CompletableFuture<?> listKept(CallContext call, NamespacePath place) {
    NamespacePath directory;
    try (AppliedView view = leadership.view()) {
      Optional<Resolution> nearest =
          rules
              .resolve(view, place)
              .filter(found -> !found.exists())
              .flatMap(found -> rules.resolve(view, place.ancestor(found.existingDepth())));
      if (nearest.filter(found -> isKeptWithFiles(view, found)).isEmpty()) {
        return CompletableFuture.completedFuture(null);
      }
      directory = nearest.get().path();
    }
    return syncs.beforeDelete(call, directory, SyncDepth.CHILDREN, NOW);
  }

  private static boolean isKeptWithFiles(AppliedView view, Resolution directory) {
    NamespacePath path = directory.path();
    return view.mounts()
        .resolve(path)
        .map(MountResolution::mount)
        .filter(mount -> mount.isBucket() && !mount.path().equals(path))
        .filter(_ -> directory.isDirectory() && ImpliedDirectories.holdsFile(view, directory.id()))
        .map(mount -> NameStates.of(mount).in(view, path.parent(), directory.parentId()))
        .filter(names -> names.entry(path.name(), null, directory.row()).state() == NameState.KEPT)
        .isPresent();
  }

  /** For a recursive delete, whose comparison stops at the first difference. */
  CompletableFuture<?> recordBelow(CallContext call, NamespacePath top) {
    Optional<List<JournalRecord>> marks;
    try (AppliedView view = leadership.view()) {
      marks = rules.directoryId(view, top).map(id -> EvidenceRule.outdatedSubtree(id, 0));
    }
    return marks.isEmpty()
        ? compare(top)
        : append(marks.get())
            .thenCompose(unused -> syncs.beforeDelete(call, top, SyncDepth.ALL, NOW));
  }

  private CompletableFuture<?> append(List<JournalRecord> records) {
    return records.isEmpty() ? CompletableFuture.completedFuture(null) : leadership.append(records);
  }

  /** Syncs upwards while known entries turn out to be gone, and downwards while new ones appear. */
  private CompletableFuture<Void> compare(NamespacePath place) {
    return next(place)
        .map(path -> syncs.beforeNewEntry(path, NOW).thenCompose(unused -> compare(place)))
        .orElseGet(() -> CompletableFuture.completedFuture(null));
  }

  /** The deepest known entry on the way to a place, and then the first missing one. */
  private Optional<NamespacePath> next(NamespacePath place) {
    NamespacePath reachable = place;
    Optional<Resolution> found;
    try (AppliedView view = leadership.view()) {
      while ((found = rules.resolve(view, reachable)).isEmpty()) {
        reachable = reachable.parent();
      }
    }
    int known = found.get().existingDepth();
    if (compared.add(place.ancestor(known))) {
      return Optional.of(place.ancestor(known));
    }
    return known < reachable.depth() && compared.add(place.ancestor(known + 1))
        ? Optional.of(place.ancestor(known + 1))
        : Optional.empty();
  }
}
