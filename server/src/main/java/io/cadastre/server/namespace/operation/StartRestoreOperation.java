package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.RestoreSource;
import io.cadastre.core.api.proto.RestoreState;
import io.cadastre.core.api.proto.StartRestore;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;
import java.util.Optional;

/**
 * Starts the restore of a subtree, or finds the unfinished one that the caller wants to resume.
 * Journals only the task; {@link RestoreEntriesOperation} advances it.
 */
public final class StartRestoreOperation implements Operation {
  private final StartRestore request;
  private final RestoreSource source;
  private final NamespacePath path;

  public StartRestoreOperation(StartRestore request) {
    this.request = request;
    this.source = request.getSource();
    this.path = NamespacePath.of(request.getPath());
    NamespacePath.of(source.getPath());
    if (!request.getCheckOnly() && source.getEntries() <= 0) {
      throw MetadataException.invalid("source.entries", "expected 1 or more");
    }
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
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
    Permissions.checkSuperuser(context.caller(), "restore a subtree");
    AppliedView view = context.view();
    List<PutTask> earlier =
        TaskRows.all(view).stream()
            .filter(task -> !task.getRestore().isEmpty() && task.getPath().equals(path.toString()))
            .toList();
    Optional<PutTask> unfinished = earlier.stream().filter(TaskRows::isRestore).findFirst();
    if (unfinished.isPresent()) {
      return resumed(unfinished.get());
    }
    checkCluster(view);
    earlier.forEach(this::checkNotRepeated);
    checkDestination(context);
    if (request.getCheckOnly()) {
      return new Plan.Nothing(Done.getDefaultInstance());
    }
    PutTask task =
        PutTask.newBuilder()
            .setTaskId(TaskRows.nextId(view))
            .setPath(path.toString())
            .setRecursive(true)
            .setUser(context.caller().user())
            .setStartMillis(context.nowMillis())
            .setState(PutTask.State.RESTORING)
            .setRestore(RestoreState.newBuilder().setSource(source).build().toByteString())
            .build();
    return new Plan.Commit(
        List.of(Records.of(task)),
        Done.newBuilder().setTaskId(task.getTaskId()).setChanged(true).build());
  }

  private Plan resumed(PutTask task) {
    RestoreSource other = TaskRows.restoreState(task).getSource();
    if (!isSource(other)) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          "An unfinished restore into "
              + path
              + " has a different source. Resume it with --path "
              + ShellWords.quote(other.getPath())
              + " --to-index "
              + other.getStateIndex()
              + ", or cancel it with `cadastre fs sync-cancel "
              + task.getTaskId()
              + "`");
    }
    return new Plan.Nothing(Done.newBuilder().setTaskId(task.getTaskId()).build());
  }

  private boolean isSource(RestoreSource other) {
    return other.getGroupId().equals(source.getGroupId())
        && other.getStateIndex() == source.getStateIndex()
        && other.getPath().equals(source.getPath());
  }

  private void checkCluster(AppliedView view) {
    if (!request.getOtherCluster() && !source.getClusterId().equals(view.clusterId())) {
      throw new MetadataException(
          ErrorCode.INVALID_ARGUMENT,
          "The backup is of cluster "
              + source.getClusterId()
              + ", but the running cluster is "
              + view.clusterId()
              + ". Check --from, or pass --other-cluster");
    }
  }

  /** A caller that missed the end of its restore must not bring back what was deleted since. */
  private void checkNotRepeated(PutTask task) {
    if (!request.getAgain()
        && task.getState() == PutTask.State.DONE
        && isSource(TaskRows.restoreState(task).getSource())) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          "This restore has already finished, as task "
              + task.getTaskId()
              + " at "
              + Json.utc(task.getEndedMillis())
              + ". To repeat it, which also brings back entries that were deleted since then,"
              + " pass --again");
    }
  }

  private void checkDestination(PlanContext context) {
    if (!context.resolve(path).parentExists()) {
      throw new MetadataException(
          ErrorCode.NOT_FOUND,
          "The parent directory "
              + path.parent()
              + " does not exist. Restore it instead, create it, or choose another --into");
    }
    boolean inMount = context.view().mounts().resolve(path).isPresent();
    if (source.hasInMount() && source.getInMount() != inMount) {
      throw new MetadataException(
          ErrorCode.CROSS_MOUNT,
          inMount
              ? source.getPath()
                  + " was in no mount, so no store has its files. Choose an --into outside mounts"
              : source.getPath()
                  + " was inside a mount, and "
                  + path
                  + " is not. Restore the mount point instead, or mount the store first");
    }
  }
}
