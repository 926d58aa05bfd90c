package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.namespace.operation.StoreAccess;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Transactions;
import io.cadastre.server.transaction.access.PathResolver;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Runs recursive changes of owner, group and mode, a few at a time, in the order of their requests.
 * A new leader finds them in the inode store and resumes them.
 *
 * <p>It journals its position once a second, so a new leader may change some entries twice. A
 * symbolic mode that is not idempotent, such as {@code a+X,u+x}, is therefore refused.
 */
public final class TreeChanger implements LeaderTask {
  private static final int MAX_RUNNING = 4;
  private static final long IDLE_MILLIS = 50;
  private static final long STEP_MILLIS = 2;
  private static final long REST_MILLIS = 20;

  private final Parts parts;
  private final BooleanSupplier givesWay;
  private final Map<Long, TreeChangeRun> runs = new TreeMap<>();
  private volatile long changedIndex;
  private long lookedIndex;
  private Leadership current;

  /** The components that a run needs. */
  public record Parts(
      Transactions transactions, PathResolver resolver, StoreAccess stores, SyncService sync) {}

  /**
   * @param givesWay whether calls are arriving while the CPUs are busy
   */
  public TreeChanger(Parts parts, BooleanSupplier givesWay) {
    this.parts = parts;
    this.givesWay = givesWay;
  }

  /** Records that task rows have changed at this state index, which is not published yet. */
  public void changed(long stateIndex) {
    changedIndex = stateIndex;
  }

  @Override
  public String name() {
    return "change-trees";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    if (leadership != current) {
      current = leadership;
      runs.clear();
      lookedIndex = -1;
    }
    if (lookedIndex < changedIndex || lookedIndex < 0) {
      look(leadership);
    }
    int atWork = 0;
    for (var all = runs.values().iterator(); all.hasNext() && atWork < MAX_RUNNING; atWork++) {
      if (all.next().step()) {
        all.remove();
      }
    }
    if (atWork == 0) {
      return IDLE_MILLIS;
    }
    return givesWay.getAsBoolean() ? REST_MILLIS : STEP_MILLIS;
  }

  private void look(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      for (PutTask task : TaskRows.all(view)) {
        if (TaskRows.isChange(task)) {
          TreeChangeRun run =
              runs.computeIfAbsent(
                  task.getTaskId(), id -> new TreeChangeRun(leadership, parts, task));
          if (!task.getCancelledBy().isEmpty()) {
            run.cancel();
          }
        }
      }
      lookedIndex = view.stateIndex();
    }
  }
}
