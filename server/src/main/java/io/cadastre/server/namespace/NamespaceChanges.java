package io.cadastre.server.namespace;

import io.cadastre.core.api.RequestDigest;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.admission.User;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.sync.SyncService;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.transaction.Applied;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Transactions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs mutations on the leader, after syncing the paths that depend on a store. Thread-safe. */
final class NamespaceChanges {
  private final LeadershipSource leaderships;
  private final Transactions transactions;
  private final OperationFactory.Parts parts;
  private final SyncService sync;
  private final ResponseFilter filter;

  NamespaceChanges(
      LeadershipSource leaderships,
      Transactions transactions,
      OperationFactory.Parts parts,
      SyncService sync,
      ResponseFilter filter) {
    this.leaderships = leaderships;
    this.transactions = transactions;
    this.parts = parts;
    this.sync = sync;
    this.filter = filter;
  }

  /**
   * Runs one change.
   *
   * @throws MetadataException if the request is invalid, or this master is not the leader
   */
  CompletableFuture<CallResponse.Builder> run(
      NamespaceReads.Call received, OperationFactory factory) {
    CallRequest request = received.request();
    Caller caller = received.caller();
    long deadlineNanos = received.deadlineNanos();
    Leadership leadership = leaderships.require();
    Operation requested = factory.create(request, parts);
    if (!request.hasOperationId()) {
      throw MetadataException.invalid("operation_id", "is required for every mutation");
    }
    CallContext call =
        new CallContext(
            caller,
            request.getOperationId(),
            RequestDigest.of(request),
            deadlineNanos,
            request.getOnlyAttempt(),
            TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getProgressMillis())));
    List<NamespacePath> paths = requested.comparedFirst(leadership, caller);
    admit(leadership, call, request, paths);
    leadership
        .operations()
        .acknowledge(request.getOperationId().getClient(), request.getAckedBelow());
    User user = caller.share();
    Operation operation = leadership.readOnly().screen(requested, call);
    CompletableFuture<String> compared =
        operation != requested || isRepeat(leadership, call, paths)
            ? CompletableFuture.completedFuture("")
            : then(
                then(
                    syncAncestors(leadership, user, request, paths, deadlineNanos),
                    () ->
                        syncBefore(
                            leadership, user, paths, request.getChangeSync(), deadlineNanos)),
                () -> syncDeleted(leadership, user, request, deadlineNanos));
    return compared
        .handle(
            (unused, failure) ->
                failure == null
                    ? transact(leadership, call, request, operation, paths)
                    : transactions.refuse(
                        leadership, call, filter.syncError(caller, paths, failure)))
        .thenCompose(Function.identity())
        .thenApply(applied -> done(leadership, applied));
  }

  /**
   * A create with parents finds out only in the store that a known directory above it has vanished.
   * After a sync has removed that directory, the second attempt creates it too.
   */
  private CompletableFuture<Applied> transact(
      Leadership leadership,
      CallContext call,
      CallRequest request,
      Operation operation,
      List<NamespacePath> paths) {
    return request.getCreateFile().getParents() || request.getCreateDirectory().getParents()
        ? transactions.runAgainAfterSync(
            leadership, call, operation, () -> syncAbove(leadership, call, paths))
        : transactions.run(leadership, call, operation);
  }

  /** Syncs every directory above the paths, whether it is due or not. */
  private CompletableFuture<String> syncAbove(
      Leadership leadership, CallContext call, List<NamespacePath> paths) {
    List<NamespacePath> above =
        paths.stream()
            .flatMap(path -> IntStream.range(1, path.depth()).mapToObj(path::ancestor))
            .toList();
    SyncOptions always = SyncOptions.newBuilder().setIntervalMillis(0).build();
    return syncBefore(leadership, call.caller().share(), above, always, call.deadlineNanos())
        .exceptionally(
            failure -> {
              throw filter.syncError(call.caller(), paths, failure);
            });
  }

  /**
   * A rename or delete in a store can outlast the TTL of its operation id, while its caller keeps
   * retrying.
   */
  private void admit(
      Leadership leadership, CallContext call, CallRequest request, List<NamespacePath> paths) {
    try {
      leadership.operations().admit(call.operationId(), leadership.clock().millis());
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.OPERATION_ID_EXPIRED
          || !CallSpecs.of(request).has(CallSpec.Trait.STEPPED)
          || !isRepeat(leadership, call, paths)) {
        throw e;
      }
    }
  }

  /**
   * The retry of a completed change must not be refused because its store is now unreachable or the
   * disk is full. The lookup is made only for paths on a mount.
   */
  private boolean isRepeat(Leadership leadership, CallContext call, List<NamespacePath> paths) {
    try (AppliedView view = leadership.view()) {
      for (NamespacePath path : paths) {
        if (view.mounts().resolve(path).isPresent()) {
          return transactions.isRepeat(leadership, call, view);
        }
      }
      return false;
    }
  }

  /** Due directories are compared before they authorize a change, even one that needs no store. */
  private CompletableFuture<String> syncAncestors(
      Leadership leadership,
      User user,
      CallRequest request,
      List<NamespacePath> paths,
      long deadlineNanos) {
    if (request.hasStartLoad()) {
      return sync.changes(leadership, user, deadlineNanos)
          .beforeLoad(NamespacePath.of(request.getStartLoad().getPath()));
    }
    if (request.getCreateFile().getParents()) {
      return sync.changes(leadership, user, deadlineNanos)
          .beforeParents(paths.get(0), request.getChangeSync());
    }
    CompletableFuture<String> synced = CompletableFuture.completedFuture("");
    for (NamespacePath path :
        request.hasDelete() ? List.of(NamespacePath.of(request.getDelete().getPath())) : paths) {
      synced =
          then(
              synced,
              () ->
                  sync.changes(leadership, user, deadlineNanos)
                      .beforeAccess(path, request.getChangeSync()));
    }
    return synced;
  }

  /**
   * A change is planned against the store's contents, so its paths and their parents are synced if
   * they are due.
   */
  private CompletableFuture<String> syncBefore(
      Leadership leadership,
      User user,
      List<NamespacePath> paths,
      SyncOptions options,
      long deadlineNanos) {
    CompletableFuture<String> synced = CompletableFuture.completedFuture("");
    for (NamespacePath path : paths) {
      synced =
          then(
              synced,
              () -> sync.changes(leadership, user, deadlineNanos).beforeChange(path, options));
    }
    return synced;
  }

  /** A delete also depends on the entries below its path. */
  private CompletableFuture<String> syncDeleted(
      Leadership leadership, User user, CallRequest request, long deadlineNanos) {
    Delete delete = request.getDelete();
    if (!request.hasDelete() || delete.getCadastreOnly() || delete.getUnchecked()) {
      return CompletableFuture.completedFuture("");
    }
    return sync.changes(leadership, user, deadlineNanos)
        .beforeDelete(
            NamespacePath.of(delete.getPath()),
            delete.getRecursive() ? SyncDepth.ALL : SyncDepth.CHILDREN,
            request.getChangeSync());
  }

  private static CompletableFuture<String> then(
      CompletableFuture<String> first, Supplier<CompletableFuture<String>> second) {
    // Also turns an exception from the supplier into a failed future.
    return first.thenCompose(unused -> second.get());
  }

  private static CallResponse.Builder done(Leadership leadership, Applied applied) {
    return CallResponse.newBuilder()
        .setServed(
            ServedAt.newBuilder()
                .setStateIndex(applied.stateIndex())
                .setTerm(applied.term())
                .setEpoch(leadership.epoch()))
        .setDone(applied.done());
  }
}
