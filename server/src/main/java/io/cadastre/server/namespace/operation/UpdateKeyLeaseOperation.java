package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.LeaseRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.server.access.Caller;
import io.cadastre.server.effects.KeyLeases;
import io.cadastre.server.lock.LockRequest;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import java.util.List;
import java.util.Optional;

/**
 * Renews or ends a key lease of the caller. Ending a lease that has already ended changes nothing.
 */
final class UpdateKeyLeaseOperation implements Operation {
  private final WriteKeys request;
  private final boolean ends;

  UpdateKeyLeaseOperation(WriteKeys request) {
    this.request = request;
    this.ends = request.getStep() == WriteKeys.Step.END;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  /** Entries that must belong to the writer are loaded while the lease still names the writer. */
  @Override
  public List<NamespacePath> comparedFirst(Leadership leadership, Caller caller) {
    try (AppliedView view = leadership.view()) {
      return endingPaths(own(view, caller).filter(PutKeyLease::getClaims));
    }
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return KeyWrites.locks(request, endingPaths(KeyLeases.find(view, request.getLeaseId())));
  }

  private List<NamespacePath> endingPaths(Optional<PutKeyLease> lease) {
    return ends && lease.isPresent() ? List.copyOf(LeaseRows.paths(lease.get())) : List.of();
  }

  private Optional<PutKeyLease> own(AppliedView view, Caller caller) {
    return KeyLeases.find(view, request.getLeaseId())
        .filter(lease -> lease.getUser().equals(caller.user()));
  }

  @Override
  public Plan plan(PlanContext context) {
    AppliedView view = context.view();
    Optional<PutKeyLease> lease = own(view, context.caller());
    if (ends) {
      lease.ifPresent(held -> context.keys().written(KeyLeases.changedPaths(held)));
      return KeyWrites.commit(lease.map(held -> KeyLeases.end(view, held)).orElse(List.of()));
    }
    KeyWrites.checkWritable(view, KeyPath.mountOf(view, request.getMount()));
    if (lease.isEmpty()) {
      throw new MetadataException(
          ErrorCode.FILE_STATE, "The write lease has ended; abort the write, and begin it again");
    }
    return KeyWrites.commit(
        List.of(
            Records.keyLease(
                lease.get().toBuilder().setRenewedMillis(context.nowMillis()).build())));
  }

  @Override
  public boolean runsWhileReadOnly() {
    return ends;
  }
}
