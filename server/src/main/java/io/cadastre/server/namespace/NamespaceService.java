package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.namespace.listing.Listing;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.namespace.replica.ReplicaReads;
import io.cadastre.server.sync.event.Webhooks;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.task.SyncOverview;
import io.cadastre.server.transaction.Transactions;
import io.cadastre.server.transaction.access.Caller;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point for calls on the namespace. It runs each call as {@link CallSpecs} declares:
 * {@link NamespaceReads} on any master, and {@link NamespaceChanges} and {@link LeaderReads} on the
 * leader. Called on planner threads, never on a network event loop. Blocks only on reads of the
 * inode store.
 */
public final class NamespaceService {
  private final ReplicaReads replica;
  private final NamespaceReads reads;
  private final CallSpec.Services services;
  private final SyncService sync;
  private final ResponseFilter filter;

  public NamespaceService(
      LeadershipSource leaderships,
      ReplicaReads replica,
      NamespaceReads reads,
      FeedReads feeds,
      MountChecks checks,
      MountStates mounts,
      Transactions transactions,
      OperationFactory.Parts parts,
      SyncService sync,
      SyncOverview overview,
      Webhooks webhooks) {
    this.replica = replica;
    this.reads = reads;
    this.filter = reads.filter();
    this.services =
        new CallSpec.Services(
            reads,
            feeds,
            new LeaderReads(leaderships, reads, overview, webhooks),
            checks,
            new OpenFiles(leaderships, reads, parts.resolver(), parts.mounted()),
            mounts,
            new NamespaceChanges(leaderships, transactions, parts, sync, filter));
    this.sync = sync;
  }

  /**
   * Waits until this master knows whether it can serve the reads among these calls; see {@link
   * ReplicaReads#prepare}.
   */
  public CompletableFuture<Void> prepare(List<CallRequest> requests, long arrivalNanos) {
    return replica.prepare(requests, arrivalNanos);
  }

  /** Opens a listing, which the caller must close. Called on a thread of the scan pool. */
  public CompletableFuture<Listing> list(
      ListRequest request, Caller caller, long arrivalNanos, long deadlineNanos) {
    sync.called();
    return reads
        .list(request, caller, arrivalNanos, deadlineNanos)
        .exceptionally(failure -> {
          caller.checkAgain();
          throw filter.readError(caller, request.getPath(), failure);
        });
  }

  /** Runs one call. The future fails with a {@link MetadataException} only. */
  public CompletableFuture<CallResponse.Builder> call(
      CallRequest request, Caller caller, long arrivalNanos, long deadlineNanos) {
    sync.called();
    NamespaceReads.Call call =
        new NamespaceReads.Call(request, caller, arrivalNanos, deadlineNanos);
    try {
      CallSpec spec = CallSpecs.of(request);
      CompletableFuture<CallResponse.Builder> outcome = spec.run(services, call);
      // A change is checked again before it is planned. After that, its outcome must be reported.
      boolean waits = !outcome.isDone() && !spec.has(CallSpec.Trait.MUTATION);
      return filter.call(request, caller, waits ? checkedAgain(outcome, caller) : outcome);
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Errors are withheld too, because NOT_FOUND also reveals what is at a path. */
  private static <T> CompletableFuture<T> checkedAgain(CompletableFuture<T> read, Caller caller) {
    return read.exceptionallyCompose(
            failure -> {
              caller.checkAgain();
              return read;
            })
        .thenApply(result -> {
          caller.checkAgain();
          return result;
        });
  }
}
