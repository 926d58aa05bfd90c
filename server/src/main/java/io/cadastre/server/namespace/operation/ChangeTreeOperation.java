package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.ChangeTree;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.ModeChange;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.record.proto.TreeChange;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Asks for a recursive change of owner, group and mode. Journals that it was asked for; the leader,
 * whoever it is, makes it, entry by entry ({@link ChangeEntryOperation}).
 */
public final class ChangeTreeOperation implements Operation {
  private final ChangeTree request;
  private final NamespacePath path;
  private final StoreAccess stores;

  public ChangeTreeOperation(ChangeTree request, StoreAccess stores) {
    this.stores = stores;
    this.request = request;
    this.path = NamespacePath.of(request.getPath());
    if (request.getOwner().isEmpty()
        && request.getGroup().isEmpty()
        && request.getMode().isEmpty()) {
      throw MetadataException.invalid("change_tree", "specifies no attribute to change");
    }
    if (!request.getOwner().isEmpty()) {
      SetAttributesOperation.checkName("owner", request.getOwner());
    }
    if (!request.getGroup().isEmpty()) {
      SetAttributesOperation.checkName("group", request.getGroup());
    }
    if (!request.getMode().isEmpty()) {
      checkMode(request.getMode());
    }
  }

  /** A new leader may make the last changes of the one before it again. */
  private static void checkMode(String text) {
    ModeChange mode;
    try {
      mode = ModeChange.parse(text);
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid("mode", e.getMessage());
    }
    if (!mode.isRepeatable()) {
      throw MetadataException.invalid(
          "mode",
          "'"
              + text
              + "' depends on bits that it changes itself, which a recursive change does not"
              + " support; apply it in two steps");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of(path);
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.nameLock(TaskRows.LOCK);
  }

  @Override
  public Plan plan(PlanContext context) {
    long topId = context.resolve(path).id();
    MountRules.forOwnership(context.view().mounts(), path, stores);
    long id = TaskRows.nextId(context.view());
    Caller caller = context.caller();
    PutTask task =
        PutTask.newBuilder()
            .setTaskId(id)
            .setPath(path.toString())
            .setRecursive(true)
            .setUser(caller.user())
            .setStartMillis(context.nowMillis())
            .setState(PutTask.State.CHANGING)
            .setChange(
                TreeChange.newBuilder()
                    .addAllGroups(caller.groups())
                    .setSuperuser(caller.superuser())
                    .setOwner(request.getOwner())
                    .setGroup(request.getGroup())
                    .setMode(request.getMode())
                    .setTopId(topId))
            .build();
    return new Plan.Commit(
        List.of(Records.of(task)), Done.newBuilder().setTaskId(id).setChanged(true).build());
  }
}
