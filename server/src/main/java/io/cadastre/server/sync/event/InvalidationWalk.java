package io.cadastre.server.sync.event;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.sync.InvalidationRuns;
import io.cadastre.server.sync.freshness.Backlog.Finding;
import io.cadastre.server.sync.freshness.Backlog.Need;
import io.cadastre.server.sync.pool.RequestBudget;
import io.cadastre.server.transaction.Leadership;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;

/**
 * One depth-first pass over a mount, into the directories that have newer invalidations below them
 * than an earlier pass has handled. It holds one position per level, and no view between steps.
 * Used by one thread.
 */
final class InvalidationWalk {
  private static final int STEP_ROWS = 1_000;

  /** Reading this many rows counts as one request, which bounds the CPU time of a walk too. */
  private static final double ROWS_PER_REQUEST = 500;

  /** Inspecting a directory takes about as long as reading this many rows. */
  private static final int ROWS_PER_INSPECTION = 20;

  /** A directory whose subdirectories are being searched. */
  private static final class Level {

    final Finding finding;
    byte[] nextKey;

    Level(Finding finding) {
      this.finding = finding;
      this.nextKey = KeyLayout.firstChild(finding.id());
    }
  }

  private final Leadership leadership;
  private final InvalidationRuns runs;
  private final RequestBudget budget;
  private final MountPoint mount;
  private final long handledIndex;
  private final Deque<Level> levels = new ArrayDeque<>();
  private boolean begun;
  private int rowsRead;

  InvalidationWalk(
      Leadership leadership,
      InvalidationRuns runs,
      RequestBudget budget,
      MountPoint mount,
      long handledIndex) {
    this.leadership = leadership;
    this.runs = runs;
    this.budget = budget;
    this.mount = mount;
    this.handledIndex = handledIndex;
  }

  boolean isDone() {
    return begun && levels.isEmpty();
  }

  /**
   * Reads a bounded number of rows, and inspects at most one directory. The run for the result must
   * end before the next step.
   */
  Optional<Finding> step() throws InterruptedException {
    // Before the inspection, so that a run starts from a current finding.
    budget.pay(rowsRead / ROWS_PER_REQUEST);
    rowsRead = 0;
    if (!begun) {
      begun = true;
      return enter(mount.path(), false);
    }
    Level level = levels.element();
    return nextSubdirectory(level).flatMap(path -> enter(path, level.finding.complete()));
  }

  private Optional<Finding> enter(NamespacePath path, boolean parentComplete) {
    rowsRead += ROWS_PER_INSPECTION;
    Optional<Finding> found = runs.inspect(leadership, mount, path, handledIndex, parentComplete);
    found
        .filter(finding -> finding.need() != Need.SUBTREE)
        .ifPresent(finding -> levels.push(new Level(finding)));
    return found.filter(finding -> finding.need() != Need.NOTHING);
  }

  /** The next subdirectory that is worth inspecting. Leaves the level at its end. */
  private Optional<NamespacePath> nextSubdirectory(Level level) {
    long id = level.finding.id();
    try (AppliedView view = leadership.view();
        RowCursor rows = view.scan(Family.CHILDREN, level.nextKey, KeyLayout.afterChildren(id))) {
      boolean leaf = view.hasTotals() && view.totals(id).directories() == 0;
      for (; !leaf && rows.valid(); rows.next()) {
        if (rowsRead++ == STEP_ROWS) {
          level.nextKey = rows.key();
          return Optional.empty();
        }
        byte[] row = rows.value();
        if (InodeRow.isDirectory(row)
            && runs.backlog(leadership)
                .isCandidate(view, level.finding, InodeRow.id(row), handledIndex)) {
          byte[] key = rows.key();
          level.nextKey = Arrays.copyOf(key, key.length + 1);
          return Optional.of(level.finding.path().child(KeyLayout.nameOf(key)));
        }
      }
    }
    levels.pop();
    return Optional.empty();
  }
}
