package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.Applied;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Synced;
import io.cadastre.server.transaction.Transactions;
import io.cadastre.server.transaction.access.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Runs mutations on the leader, after syncing the paths that depend on a store. Thread-safe. */
final class NamespaceChanges {
  private final LeadershipSource leaderships;
  private final Transactions transactions;
  private final OperationFactory.Parts parts;
  private final SyncService sync;
  private final ResponseFilter filter;
  private final MarkerCleanup markers;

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
    this.markers = new MarkerCleanup(transactions, parts.stores());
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
            TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getProgressMillis())),
            Synced.ALL);
    List<NamespacePath> paths = requested.comparedFirst(leadership, caller);
    admit(leadership, call, request, paths);
    leadership
        .operations()
        .acknowledge(request.getOperationId().getClient(), request.getAckedBelow());
    Operation operation = leadership.readOnly().screen(requested, call);
    ChangeRun run = new ChangeRun(leadership, call, request, operation, paths, sync, filter);
    CompletableFuture<String> compared =
        operation != requested || isRepeat(leadership, call, paths)
            ? CompletableFuture.completedFuture("")
            : run.prepare();
    return compared
        .handle((unused, failure) ->
            failure == null
                ? transactions.runAgainAfterSync(
                    leadership, call.after(run.synced()), operation, run::syncAfter)
                : transactions.refuse(leadership, call, filter.syncError(caller, paths, failure)))
        .thenCompose(Function.identity())
        .thenCompose(applied -> markers.after(leadership, call, applied))
        .thenApply(applied -> done(leadership, applied));
  }

  /**
   * A rename or delete in a store can outlast the TTL of its operation id, while its caller keeps
   * retrying.
   */
  private void admit(
      Leadership leadership, CallContext call, CallRequest request, List<NamespacePath> paths) {
    try {
      leadership.operations().admit(call.operationId(), leadership.clock());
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
