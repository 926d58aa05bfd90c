package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.sync.keys.KeyAccess;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.transaction.KeyHistory;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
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
    List<JournalRecord> records = new ArrayList<>();
    for (KeyPath key : KeyWrites.places(view, request)) {
      access.checkRead(key).ifPresent(file -> records.addAll(refresh(context, key, file)));
    }
    return KeyWrites.commit(records);
  }

  private List<JournalRecord> refresh(PlanContext context, KeyPath key, Resolution file) {
    String user = context.caller().user();
    KeyHistory history = context.keys();
    long size = file.body().getSize();
    // After a sync, the row has the new length, and the history must keep the old one.
    if (history.shown(user, file, KeyHistory.Servable.NOW, context.nowMillis()).stream()
        .allMatch(shown -> shown.size() == size)) {
      history.resized(file.parentId(), file.id(), size);
    }
    List<JournalRecord> records = new ArrayList<>(Invalidations.ofFile(context.view(), file));
    if (request.getStalePlan()) {
      long jobRoot = history.jobRoot(user, file, key.mount().path());
      records.addAll(EvidenceRule.outdatedSubtree(jobRoot, 0));
    }
    return records;
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
