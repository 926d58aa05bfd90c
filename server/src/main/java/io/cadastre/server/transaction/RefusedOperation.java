package io.cadastre.server.transaction;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Replaces a change that arrives while the cluster is read-only, so that its refusal needs no sync
 * and no path lock. A retry still joins an earlier attempt, or gets that attempt's stored response.
 */
record RefusedOperation(CallContext call, MetadataException refusal) implements Operation {
  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return AnswerOnlyOperation.LOCKS;
  }

  @Override
  public Plan plan(PlanContext context) {
    OpenIntents.checkNotOpen(context.view(), call.operationId());
    throw refusal;
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
