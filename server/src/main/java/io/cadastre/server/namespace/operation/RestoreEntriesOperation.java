package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.RestoreEntries;
import io.cadastre.core.api.proto.RestoreOutcome;
import io.cadastre.core.api.proto.RestoreState;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.StoreRead;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.effects.Effects;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;
import java.util.Optional;

/**
 * One step of a subtree restore. The new entries and the task's position are journaled together, so
 * the restore considers each entry exactly once, whichever process dies. An entry that is deleted
 * after its step therefore stays deleted.
 *
 * <p>A request holds consecutive children of one directory, with their descendants. Exclusive locks
 * on those children cover everything that the step creates or changes.
 *
 * <p>The command could not keep the position: after a kill, it would not know whether its last
 * batch was applied and then deleted.
 */
public final class RestoreEntriesOperation implements Operation {
  private final RestoreEntries request;
  private final NamespacePath top;
  private final RestoredEntry first;
  private final MountedFileSystems stores;

  public RestoreEntriesOperation(RestoreEntries request, MountedFileSystems stores) {
    RestoreRequests.check(request);
    this.request = request;
    this.top = NamespacePath.of(request.getPath());
    this.first = request.getEntries(0);
    this.stores = stores;
  }

  /** Guards the row of an unfinished restore. A step may wait for a store while it holds this. */
  static LockRequest taskLock(long taskId) {
    return LockRequest.nameLock("restore-" + taskId);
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
    LockRequest locks = taskLock(request.getTaskId());
    if (first.hasMount()) {
      locks = locks.and(LockRequest.nameLock(MountOperation.LOCK));
    }
    if (first.getDepth() == 0) {
      return locks.and(LockRequest.forWrite(top));
    }
    Optional<NamespacePath> directory = directory(TaskRows.restoreState(task(view)));
    if (directory.isEmpty()) {
      return locks;
    }
    List<String> names =
        request.getEntriesList().stream()
            .filter(entry -> entry.getDepth() == first.getDepth())
            .map(RestoredEntry::getName)
            .toList();
    return locks.and(LockRequest.forWrites(directory.get(), names));
  }

  /** The task, if it is where the request expects it. Then it is the same row in every view. */
  private PutTask task(AppliedView view) {
    PutTask task = TaskRows.require(view, request.getTaskId());
    if (task.getRestore().isEmpty() || !task.getPath().equals(top.toString())) {
      throw MetadataException.invalid(
          "task_id", "task " + request.getTaskId() + " is not a restore into " + top);
    }
    if (task.getState() == PutTask.State.CANCELLED) {
      throw new MetadataException(
          ErrorCode.CANCELLED,
          "The restore was canceled by " + task.getCancelledBy() + "; the restored entries remain");
    }
    RestoreState state = TaskRows.restoreState(task);
    if (state.getPosition() != request.getPosition()) {
      throw new MetadataException(
          ErrorCode.INODE_CHANGED, "Another command has advanced this restore; let it finish");
    }
    RestoreRequests.checkFollows(request, state);
    return task;
  }

  /** The directory that receives the request's entries; empty if the restore has skipped it. */
  private Optional<NamespacePath> directory(RestoreState state) {
    if (first.getDepth() == 0) {
      return Optional.of(top.isRoot() ? top : top.parent());
    }
    if (state.getLevels(first.getDepth() - 1).getDirectoryId() == 0) {
      return Optional.empty();
    }
    NamespacePath path = top;
    for (int depth = 1; depth < first.getDepth(); depth++) {
      path = path.child(state.getLevels(depth).getName());
    }
    return Optional.of(path);
  }

  @Override
  public Plan plan(PlanContext context) {
    Permissions.checkSuperuser(context.caller(), "restore a subtree");
    PutTask task = task(context.view());
    RestoreBatch.Parent parent = parent(context, TaskRows.restoreState(task));
    RestoreBatch batch = new RestoreBatch(context, task, parent);
    Optional<MountPoint> mount =
        parent.isSkipped()
            ? Optional.empty()
            : context.view().mounts().resolve(parent.path()).map(MountResolution::mount);
    if (mount.isPresent() && !(mount.get().inactive() && request.getSkipStoreCheck())) {
      return new Plan.ThroughStore(
          new Checked(batch, mount.get(), context.resolver(), context.caller()));
    }
    for (int i = 0; i < request.getEntriesCount() && !batch.isClosed(); i++) {
      batch.add(context.view(), request.getEntries(i), Optional.empty());
    }
    StoreChange.Effect effect = batch.finish();
    return new Plan.Commit(
        Effects.withoutStore(context.view(), top, effect.records()), effect.done());
  }

  private RestoreBatch.Parent parent(PlanContext context, RestoreState state) {
    Optional<NamespacePath> directory = directory(state);
    if (first.getDepth() == 0) {
      return RestoreBatch.Parent.existing(directory.get(), context.resolve(top).parentId());
    }
    RestoreState.Level level = state.getLevels(first.getDepth() - 1);
    if (directory.isEmpty()) {
      return RestoreBatch.Parent.skipped(level.getSkipped());
    }
    boolean isThere =
        context
            .resolver()
            .resolveUnlessBelowFile(context.view(), directory.get(), context.caller())
            .filter(found -> found.exists() && found.id() == level.getDirectoryId())
            .isPresent();
    return isThere
        ? RestoreBatch.Parent.existing(directory.get(), level.getDirectoryId())
        : RestoreBatch.Parent.skipped(RestoreOutcome.PARENT_REMOVED);
  }

  /** A step on a mount: reads the store, and creates only what the store has. */
  private final class Checked implements StoreRead {
    /** After this time the step ends early, to release its locks and to save its progress. */
    private static final long BUDGET_NANOS = 1_000_000_000L;

    private final RestoreBatch batch;
    private final MountPoint mount;
    private final PathResolver resolver;
    private final Caller caller;

    Checked(RestoreBatch batch, MountPoint mount, PathResolver resolver, Caller caller) {
      this.batch = batch;
      this.mount = mount;
      this.resolver = resolver;
      this.caller = caller;
    }

    @Override
    public long mountId() {
      return mount.mountId();
    }

    @Override
    public Result read(StoreCall call) {
      try (AppliedView view = call.view();
          StoreProbe store =
              new StoreProbe(
                  stores,
                  mount,
                  path -> resolver.resolve(view, path, caller),
                  call.callerDeadlineNanos())) {
        long end = System.nanoTime() + BUDGET_NANOS;
        for (RestoredEntry entry : request.getEntriesList()) {
          batch.add(view, entry, Optional.of(store));
          if (batch.isClosed() || System.nanoTime() - end > 0) {
            break;
          }
        }
        return new Result(batch.finish(), batch.conclusion());
      }
    }
  }
}
