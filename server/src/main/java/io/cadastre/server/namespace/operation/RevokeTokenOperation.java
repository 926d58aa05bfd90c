package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.RevokeToken;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.TokenRows;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/** Revokes a token. Only its owner and superusers may do that. */
public final class RevokeTokenOperation implements Operation {
  private final String id;

  public RevokeTokenOperation(RevokeToken request) {
    this.id = request.getId();
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock(CreateTokenOperation.LOCK);
  }

  @Override
  public Plan plan(PlanContext context) {
    Caller caller = context.caller();
    TokenTable tokens = context.view().image(TokenRows.TABLE);
    if (tokens.byId(id).filter(token -> isVisible(token, caller)).isEmpty()) {
      throw new MetadataException(
              ErrorCode.NOT_FOUND,
              "There is no such token; `cadastre security token list` shows the ids")
          .with("user", caller.user());
    }
    return new Plan.Commit(
        List.of(TokenRows.remove(id)), Done.newBuilder().setChanged(true).build());
  }

  /** Other callers must not learn that the token exists. */
  public static boolean isVisible(KnownToken token, Caller caller) {
    return caller.superuser() || token.user().equals(caller.user());
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
