package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.service.ChangeSyncs;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Synced;
import io.cadastre.server.transaction.access.HiddenEntries;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The syncs and attempts of one change. The paths that it depends on are synced first if they are
 * due. A new path in a bucket is not, because the store looks it up under the change's lock anyway.
 * That path is synced only after a refusal, and the change is planned again if the sync has found
 * something. An upload is always planned again, because it then may replace an object that is still
 * not loaded.
 *
 * <p>On an exact path of a bucket, every sync would take a round trip and repeat a check of the
 * store. So the first attempt there runs without any, if the store checks all that the plan
 * assumes.
 *
 * <p>If the store refuses a change because it differs from the namespace, the difference is
 * recorded, and the change is planned again. A change that deletes or replaces contents is not: its
 * caller may have decided from the stale entries, and can repeat it. The steps run one after the
 * other, and never block.
 */
final class ChangeRun {
  private static final CompletableFuture<String> NOTHING = CompletableFuture.completedFuture("");

  /** Each attempt of a batch can meet another difference. */
  private static final int MAX_DIFFERENCES = 8;

  private final Leadership leadership;
  private final CallContext call;
  private final CallRequest request;
  private final List<NamespacePath> paths;
  private final SyncService sync;
  private final ResponseFilter filter;

  /** The paths whose sync waits for a refusal, with the number of their components that exist. */
  private final Map<NamespacePath, Integer> postponed = new LinkedHashMap<>();

  /** Whether the next attempt runs without any sync. */
  private boolean unsynced;

  /** Where the store has differed. A second refusal there is final. */
  private final Set<List<NamespacePath>> recorded = new HashSet<>();

  /** An object that this run has found in its bucket, such as the source of a rename; or null. */
  private NamespacePath provenObject;

  ChangeRun(
      Leadership leadership,
      CallContext call,
      CallRequest request,
      Operation operation,
      List<NamespacePath> paths,
      SyncService sync,
      ResponseFilter filter) {
    this.leadership = leadership;
    this.call = call;
    this.request = request;
    this.paths = paths;
    this.sync = sync;
    this.filter = filter;
    try (AppliedView view = leadership.view()) {
      for (NamespacePath path : paths) {
        boolean inBucket =
            view.mounts()
                .resolve(path)
                .map(MountResolution::mount)
                .filter(on -> on.isBucket() && on.writable())
                .isPresent();
        if (inBucket && operation.storeChecksNewPath(path)) {
          resolve(view, path)
              .filter(found -> !found.exists() && HiddenEntries.first(view, found).isEmpty())
              .ifPresent(found -> postponed.put(path, found.existingDepth()));
        }
      }
      unsynced = storeChecksAll(view);
    }
  }

  private boolean storeChecksAll(AppliedView view) {
    if (request.hasCreateFile() || request.hasCreateDirectory()) {
      return isCheckedNewPath(view, paths.getFirst());
    }
    if (request.hasRename()) {
      NamespacePath destination = paths.getLast();
      return !destination.equals(paths.getFirst())
          && isCheckedObject(view, paths.getFirst())
          && (isCheckedNewPath(view, destination) || isCheckedObject(view, destination));
    }
    return request.hasDelete() && !paths.isEmpty() && isCheckedObject(view, paths.getFirst());
  }

  /** The store compares the fingerprint, which also proves every directory above the object. */
  private boolean isCheckedObject(AppliedView view, NamespacePath path) {
    return exactRead(view, path)
        .filter(read -> read.exists() && !read.isDirectory())
        .filter(read -> ImpliedDirectories.hasObject(view, read.target().row()))
        .isPresent();
  }

  /** A bucket may lack a known directory without files, so that only a sync can judge one. */
  private boolean isCheckedNewPath(AppliedView view, NamespacePath path) {
    return postponed.containsKey(path)
        && exactRead(view, path.ancestor(postponed.get(path)))
            .filter(read ->
                read.isDirectory() && ImpliedDirectories.holdsFile(view, read.target().id()))
            .isPresent();
  }

  /** Empty unless the path is exact, and in a writable bucket. */
  private Optional<Read> exactRead(AppliedView view, NamespacePath path) {
    return sync.freshness(leadership)
        .rules()
        .read(view, new Query(path, SyncDepth.SELF, request.getChangeSync()))
        .filter(read -> read.interval() == MountFreshness.EXACT)
        .filter(read -> read.mount().mount().isS3() && read.mount().mount().writable());
  }

  /** What {@link #prepare} syncs. */
  Synced synced() {
    if (unsynced) {
      return Synced.NOTHING;
    }
    return postponed.isEmpty() ? Synced.ALL : Synced.EXCEPT_NEW_PATHS;
  }

  private Optional<Resolution> resolve(AppliedView view, NamespacePath path) {
    return sync.freshness(leadership).rules().resolve(view, path);
  }

  private ChangeSyncs syncs() {
    return sync.changes(leadership, call.caller().share(), call.deadlineNanos());
  }

  /** Syncs what the first attempt needs. */
  CompletableFuture<String> prepare() {
    if (request.hasDelete()
        && syncs().resumesDelete(call, NamespacePath.of(request.getDelete().getPath()))) {
      // The earlier attempt has passed the other steps.
      return NOTHING.thenCompose(unused -> syncDeleted());
    }
    return NOTHING
        .thenCompose(unused -> syncAncestors())
        .thenCompose(unused -> unsynced ? NOTHING : each(paths, this::syncFirst))
        .thenCompose(unused -> syncBelow());
  }

  private CompletableFuture<String> syncBelow() {
    return syncDeleted().thenCompose(unused -> syncRenamed());
  }

  /** Retained attributes stay at their path, so a name that has returned must take them first. */
  private CompletableFuture<String> syncRenamed() {
    if (!request.hasRename()) {
      return NOTHING;
    }
    NamespacePath source = NamespacePath.of(request.getRename().getSource());
    try (AppliedView view = leadership.view()) {
      if (!RetainedAttributes.areBelow(view, source)) {
        return NOTHING;
      }
    }
    return syncs().beforeDelete(call, source, SyncDepth.ALL, StoreDifference.NOW);
  }

  private CompletableFuture<String> syncFirst(NamespacePath path) {
    Integer existing = postponed.get(path);
    if (existing == null) {
      return syncs().beforeChange(path, request.getChangeSync(), () -> provenObject = path);
    }
    NamespacePath directory = path.ancestor(existing);
    return provenObject != null && directory.isPrefixOf(provenObject.parent())
        ? NOTHING
        : syncs().beforeNewEntry(directory, request.getChangeSync());
  }

  /** Due directories are compared before they authorize a change, even one that needs no store. */
  private CompletableFuture<String> syncAncestors() {
    if (request.hasStartLoad()) {
      return syncs().beforeLoad(NamespacePath.of(request.getStartLoad().getPath()));
    }
    if (request.getCreateFile().getParents()) {
      return syncs().beforeParents(paths.get(0), request.getChangeSync());
    }
    return each(
        request.hasDelete() ? List.of(NamespacePath.of(request.getDelete().getPath())) : paths,
        path -> syncs().beforeAccess(path, request.getChangeSync()));
  }

  /** A delete also depends on the entries below its path. */
  private CompletableFuture<String> syncDeleted() {
    Delete delete = request.getDelete();
    if (!request.hasDelete() || delete.getCadastreOnly() || delete.getUnchecked()) {
      return NOTHING;
    }
    return syncs()
        .beforeDelete(
            call,
            NamespacePath.of(delete.getPath()),
            delete.getRecursive() ? SyncDepth.ALL : SyncDepth.CHILDREN,
            request.getChangeSync());
  }

  /** Syncs what may have caused a refusal, and returns whether another attempt can differ. */
  CompletableFuture<Boolean> syncAfter(MetadataException refusal) {
    if (refusal.advice().outcome() != RetryAdvice.Outcome.FAILED) {
      return CompletableFuture.completedFuture(false);
    }
    return syncPostponed(refusal)
        .thenCompose(again ->
            again
                ? CompletableFuture.completedFuture(true)
                : recordDifference(StoreDifference.places(refusal, paths)));
  }

  private CompletableFuture<Boolean> syncPostponed(MetadataException refusal) {
    if (synced() == Synced.ALL || refusal.code().fault() == ErrorCode.Fault.STORE) {
      return CompletableFuture.completedFuture(false);
    }
    if (unsynced) {
      unsynced = false;
      postponed.clear();
      return filtered(
              syncPaths(paths)
                  .thenCompose(unused -> difference().listKept(call, paths.getLast()))
                  .thenCompose(unused -> syncBelow()))
          .thenApply(unused -> true);
    }
    Map<NamespacePath, Integer> before = Map.copyOf(postponed);
    List<NamespacePath> due = List.copyOf(postponed.keySet());
    postponed.clear();
    return filtered(syncPaths(due))
        .thenApply(unused -> request.getCreateFile().getOverwrite() || hasChanged(before));
  }

  private CompletableFuture<Boolean> recordDifference(List<NamespacePath> places) {
    if (places.isEmpty() || !recorded.add(places)) {
      return CompletableFuture.completedFuture(false);
    }
    StoreDifference difference = difference();
    CompletableFuture<?> done =
        request.getDelete().getRecursive()
            ? difference.recordBelow(call, places.get(0))
            : difference.record(call, places);
    if (!destroysNothing() || recorded.size() > MAX_DIFFERENCES) {
      return done.handle((unused, failure) -> false);
    }
    return done.handle((unused, failure) -> {
      if (failure != null) {
        throw filter.syncError(call.caller(), paths, failure);
      }
      return true;
    });
  }

  private StoreDifference difference() {
    return new StoreDifference(leadership, sync.freshness(leadership).rules(), syncs());
  }

  private boolean destroysNothing() {
    return request.hasCreateFile()
        || request.hasCreateDirectory()
        || request.hasBeginUploads()
        || request.hasSetAttributes()
        || (request.hasRename() && !request.getRename().getOverwrite());
  }

  private boolean hasChanged(Map<NamespacePath, Integer> existing) {
    try (AppliedView view = leadership.view()) {
      return existing.keySet().stream()
          .anyMatch(path ->
              !resolve(view, path)
                  .map(Resolution::existingDepth)
                  .equals(Optional.of(existing.get(path))));
    }
  }

  private CompletableFuture<String> syncPaths(List<NamespacePath> which) {
    return each(which, path -> syncs().beforeChange(path, request.getChangeSync()));
  }

  /** Limits the error of a sync to what the caller may see. */
  private CompletableFuture<String> filtered(CompletableFuture<String> synced) {
    return synced.exceptionally(failure -> {
      throw filter.syncError(call.caller(), paths, failure);
    });
  }

  private static CompletableFuture<String> each(
      List<NamespacePath> paths, Function<NamespacePath, CompletableFuture<String>> step) {
    CompletableFuture<String> done = NOTHING;
    for (NamespacePath path : paths) {
      done = done.thenCompose(unused -> step.apply(path));
    }
    return done;
  }
}
