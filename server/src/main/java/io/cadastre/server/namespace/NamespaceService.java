package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.listing.Listing;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.replica.ReplicaReads;
import io.cadastre.server.sync.SyncService;
import io.cadastre.server.sync.task.SyncOverview;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.Transactions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The front door of the namespace: reads ({@link NamespaceReads}) on any master, changes ({@link
 * NamespaceChanges}) and tasks on the leader. Called on planner threads, never on the network's
 * event loop; blocks on nothing but the store's own reads.
 */
public final class NamespaceService {
  private static final Predicate<MountEntry> SUSPECT = mount -> !mount.getCondition().isEmpty();

  private final LeadershipSource leaderships;
  private final ReplicaReads replica;
  private final NamespaceReads reads;
  private final NamespaceChanges changes;
  private final SyncService sync;
  private final SyncOverview overview;

  public NamespaceService(
      LeadershipSource leaderships,
      ReplicaReads replica,
      NamespaceReads reads,
      Transactions transactions,
      OperationFactory operations,
      SyncService sync,
      SyncOverview overview) {
    this.leaderships = leaderships;
    this.replica = replica;
    this.reads = reads;
    this.changes = new NamespaceChanges(leaderships, transactions, operations, sync);
    this.sync = sync;
    this.overview = overview;
  }

  /**
   * Waits until the reads among these calls can be answered, or not; see {@link
   * ReplicaReads#prepare}.
   */
  public CompletableFuture<Void> prepare(List<CallRequest> requests, long arrivalNanos) {
    return replica.prepare(requests, arrivalNanos);
  }

  /** Opens a listing; close it. Called on a thread of the scan pool. */
  public CompletableFuture<Listing> list(
      ListRequest request, Caller caller, long arrivalNanos, long deadlineNanos) {
    sync.called();
    return reads.list(request, caller, arrivalNanos, deadlineNanos);
  }

  /** Runs one call. The future fails with a {@link MetadataException} only. */
  public CompletableFuture<CallResponse.Builder> call(
      CallRequest request, Caller caller, long arrivalNanos, long deadlineNanos) {
    sync.called();
    NamespaceReads.Call call =
        new NamespaceReads.Call(request, caller, arrivalNanos, deadlineNanos);
    try {
      return switch (request.getOpCase()) {
        case GET_STATUS -> reads.status(call);
        case EXISTS -> reads.exists(call);
        case COUNT -> reads.count(call);
        case LIST_MOUNTS -> reads.mounts(call);
        case LIST_POLICIES -> reads.policies(call);
        case LIST_TOKENS -> reads.tokens(call);
        case EFFECTIVE_POLICY -> reads.effectivePolicy(call);
        case LIST_TASKS -> tasks(call);
        case GET_READ_ONLY -> readOnly(call);
        case OP_NOT_SET ->
            throw new MetadataException(
                ErrorCode.UNSUPPORTED,
                "The request has no operation, or one that this release does not support");
        default -> changes.run(request, caller, deadlineNanos);
      };
    } catch (MetadataException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Only the leader knows which changes are still finishing. */
  private CompletableFuture<CallResponse.Builder> readOnly(NamespaceReads.Call call) {
    return reads.read(
        NamespaceReads.ofState(call),
        (view, pass) ->
            CallResponse.newBuilder().setReadOnly(leaderships.require().readOnly().status()));
  }

  /** Only the leader knows how far they are. */
  private CompletableFuture<CallResponse.Builder> tasks(NamespaceReads.Call call) {
    Leadership leadership = leaderships.require();
    return reads.read(
        NamespaceReads.ofState(call),
        (view, pass) -> CallResponse.newBuilder().setTasks(tasks(leadership, view, call)));
  }

  private TaskList.Builder tasks(
      Leadership leadership, AppliedView view, NamespaceReads.Call call) {
    TaskList.Builder list =
        overview.list(leadership, view, call.request().getListTasks(), call.caller());
    if (call.request().getListTasks().getTaskId() == 0) {
      MountReader.table(view).getMountsList().stream().filter(SUSPECT).forEach(list::addGuarded);
      for (SteppedIntent change : leadership.intents().stepped()) {
        if (call.caller().superuser() || call.caller().user().equals(change.user())) {
          list.addChanges(
              change.report().setCancelledBy(OpenIntents.cancelledBy(view, change.intent())));
        }
      }
    }
    return list;
  }
}
