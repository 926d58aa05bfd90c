package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.StartLoad;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Asks for a load in the background. Journals that it was asked for; the leader, whoever it is,
 * works it off ({@link io.cadastre.server.sync.task.SyncTasks}).
 */
public final class StartLoadOperation implements Operation {
  private final StartLoad request;
  private final NamespacePath path;

  public StartLoadOperation(StartLoad request) {
    this.request = request;
    this.path = NamespacePath.of(request.getPath());
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock(TaskRows.LOCK);
  }

  @Override
  public Plan plan(PlanContext context) {
    // Checks the caller's access to the path.
    context.resolve(path);
    MountTable mounts = context.view().mounts();
    boolean mountsBelow = request.getRecursive() && mounts.holdsMountBelow(path);
    if (mounts.resolve(path).isEmpty() && !mountsBelow) {
      throw new MetadataException(ErrorCode.NOT_A_MOUNT, "The path is not in a mount: " + path);
    }
    long id = TaskRows.nextId(context.view());
    PutTask task =
        PutTask.newBuilder()
            .setTaskId(id)
            .setPath(path.toString())
            .setRecursive(request.getRecursive())
            .setForce(true)
            .setUser(context.caller().user())
            .setStartMillis(context.nowMillis())
            .setState(PutTask.State.RUNNING)
            .build();
    return new Plan.Commit(
        List.of(Records.of(task)), Done.newBuilder().setTaskId(id).setChanged(true).build());
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
