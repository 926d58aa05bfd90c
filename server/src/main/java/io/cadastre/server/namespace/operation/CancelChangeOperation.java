package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CancelTask;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.UpdateIntent;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Asks a rename or recursive delete that runs in steps to stop. Its own user and superusers may do
 * that. Only the request is journaled: the change ends at one of its next steps, and its caller
 * gets the outcome.
 */
public final class CancelChangeOperation implements Operation {
  private final NamespacePath path;

  public CancelChangeOperation(CancelTask request) {
    if (request.getTaskId() != 0) {
      throw MetadataException.invalid("path", "expected either a path or a task id, not both");
    }
    this.path = NamespacePath.of(request.getPath());
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock("cancel-change");
  }

  @Override
  public Plan plan(PlanContext context) {
    OpenIntent intent =
        OpenIntents.stored(context.view()).stream()
            .filter(open -> open.hasProgress() && open.getPathsList().contains(path.toString()))
            .findAny()
            .orElseThrow(() ->
                new MetadataException(
                    ErrorCode.NOT_FOUND,
                    "No rename or recursive delete of "
                        + path
                        + " is running; `cadastre fs tasks` lists those that are"));
    String user = context.caller().user();
    if (!context.caller().superuser() && !user.equals(intent.getEffect().getAnswer().getUser())) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: the change was started by another user")
          .with("user", user);
    }
    Done.Builder done = Done.newBuilder();
    if (intent.getKind().equals(IntentKind.RENAME.name())
        && intent.getProgress().getPhase() == IntentProgress.Phase.DELETING) {
      done.setNotice(
          "The rename has copied everything and cannot be undone. It stops early only if the store"
              + " does not respond.");
    }
    if (!intent.getCancelledBy().isEmpty()) {
      return new Plan.Nothing(done.build());
    }
    UpdateIntent cancel =
        UpdateIntent.newBuilder()
            .setClient(intent.getClient())
            .setSequence(intent.getSequence())
            .setCancelledBy(user)
            .build();
    return new Plan.Commit(List.of(Records.of(cancel)), done.setChanged(true).build());
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
