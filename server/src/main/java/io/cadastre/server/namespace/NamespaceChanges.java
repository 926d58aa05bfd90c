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
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Transactions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Changes of the namespace: compared first where a store has a say. On the leader; thread-safe. */
final class NamespaceChanges {
  private final LeadershipSource leaderships;
  private final Transactions transactions;
  private final OperationFactory.Parts parts;
  private final SyncService sync;

  NamespaceChanges(
      LeadershipSource leaderships,
      Transactions transactions,
      OperationFactory.Parts parts,
      SyncService sync) {
    this.leaderships = leaderships;
    this.transactions = transactions;
    this.parts = parts;
    this.sync = sync;
  }

  /**
   * Runs one change.
   *
   * @throws MetadataException if the request is wrong, or this master does not lead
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
    List<NamespacePath> paths = requested.comparedFirst();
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
                syncBefore(leadership, user, paths, request.getChangeSync(), deadlineNanos),
                () -> syncDeleted(leadership, user, request, deadlineNanos));
    return compared
        .handle(
            (unused, failure) ->
                failure == null
                    ? transactions.run(leadership, call, operation)
                    : transactions.refuse(leadership, call, MetadataExceptions.unwrap(failure)))
        .thenCompose(Function.identity())
        .thenApply(applied -> done(leadership, applied));
  }

  /** A rename or delete in a store can outlast the id's TTL, and its caller keeps asking. */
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
   * A change that was made must not be refused when it is asked for again, because its store cannot
   * be asked now or the disk is full. Looked up only where a store could be asked.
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

  /**
   * A change is decided on what the store has: the paths and the directories above them are
   * compared if they are due.
   */
  private CompletableFuture<String> syncBefore(
      Leadership leadership,
      User user,
      List<NamespacePath> paths,
      SyncOptions options,
      long deadlineNanos) {
    CompletableFuture<String> synced = CompletableFuture.completedFuture("");
    for (NamespacePath path : paths) {
      if (!path.isRoot()) {
        synced =
            then(synced, () -> syncSelf(leadership, user, path.parent(), options, deadlineNanos));
      }
      synced = then(synced, () -> syncSelf(leadership, user, path, options, deadlineNanos));
    }
    return synced;
  }

  /** A delete is also decided on what is below its path. */
  private CompletableFuture<String> syncDeleted(
      Leadership leadership, User user, CallRequest request, long deadlineNanos) {
    Delete delete = request.getDelete();
    if (!request.hasDelete() || delete.getCadastreOnly() || delete.getUnchecked()) {
      return CompletableFuture.completedFuture("");
    }
    return sync.beforeDelete(
        leadership,
        user,
        NamespacePath.of(delete.getPath()),
        delete.getRecursive() ? SyncDepth.ALL : SyncDepth.CHILDREN,
        request.getChangeSync(),
        deadlineNanos);
  }

  private CompletableFuture<String> syncSelf(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncOptions options,
      long deadlineNanos) {
    return sync.beforeChange(leadership, user, path, options, deadlineNanos);
  }

  private static CompletableFuture<String> then(
      CompletableFuture<String> first, Supplier<CompletableFuture<String>> second) {
    // Also turns what the second one throws into a failed future.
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
