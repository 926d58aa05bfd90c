package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.lock.LockRequest;
import io.cadastre.server.sync.keys.KeyAccess;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.transaction.Invalidations;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import java.util.List;

/** Invalidates known files whose objects a reader has found to differ. */
final class RefreshKeysOperation implements Operation {
  private final WriteKeys request;

  RefreshKeysOperation(WriteKeys request) {
    this.request = request;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forRead(KeyPath.mountOf(view, request.getMount()).path());
  }

  @Override
  public Plan plan(PlanContext context) {
    AppliedView view = context.view();
    KeyAccess access = new KeyAccess(view, context.resolver(), context.caller());
    return KeyWrites.commit(
        KeyWrites.places(view, request).stream()
            .flatMap(key -> access.checkRead(key).stream())
            .flatMap(file -> Invalidations.ofFile(view, file).stream())
            .toList());
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
