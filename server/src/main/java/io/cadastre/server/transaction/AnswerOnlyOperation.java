package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Journals an answer and no change, so that no later attempt of the call takes effect. It locks no
 * path: attempts of one call exclude each other through {@link InFlightOperations}.
 *
 * <p>Retryable errors are never stored, and say nothing about other attempts. A request that
 * declares itself the only attempt needs no such entry. The Java client declares that until a
 * response is lost, and a master does for an HTTP request without an id.
 */
record AnswerOnlyOperation(CallContext call, Done answer) implements Operation {
  static final LockRequest LOCKS = LockRequest.nameLock("answers", LockRequest.Mode.SHARED);

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LOCKS;
  }

  @Override
  public Plan plan(PlanContext context) {
    // An intent that an earlier leader left open stores its own answer when it is settled.
    OpenIntents.checkNotOpen(context.view(), call.operationId());
    return new Plan.Commit(List.of(), answer.toBuilder().clearRepeated().build());
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
