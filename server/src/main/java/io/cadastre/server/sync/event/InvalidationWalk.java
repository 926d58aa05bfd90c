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
import io.cadastre.server.transaction.Leadership;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * One pass over a mount, into the directories that have newer invalidations below them than an
 * earlier pass has handled. It always continues in the deepest open directory, which bounds their
 * number. It holds no view between steps. Used by one thread.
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

  private final MountPoint mount;
  private final long handledIndex;
  private final Queue<Level> levels =
      new PriorityQueue<>(Comparator.comparingInt(level -> -level.finding.path().depth()));
  private boolean begun;
  private long rowsRead;

  InvalidationWalk(
      Leadership leadership, InvalidationRuns runs, MountPoint mount, long handledIndex) {
    this.leadership = leadership;
    this.runs = runs;

    this.mount = mount;
    this.handledIndex = handledIndex;
  }

  boolean isDone() {
    return begun && levels.isEmpty();
  }

  /** The rows that were read since the last call, as a number of requests. */
  double takeCost() {
    double cost = rowsRead / ROWS_PER_REQUEST;
    rowsRead = 0;
    return cost;
  }

  /** Reads a bounded number of rows, and returns at most one directory that needs a run. */
  Optional<Finding> step() {
    if (!begun) {
      begun = true;
      return enter(mount.path(), false);
    }
    Level level = levels.element();
    return nextSubdirectory(level).flatMap(path -> enter(path, level.finding.complete()));
  }

  /** Adds a directory's subdirectories. Its run must have ended, because it may create some. */
  void descend(Finding finding) {
    try (AppliedView view = leadership.view()) {
      if (!view.hasTotals() || view.totals(finding.id()).directories() > 0) {
        levels.add(new Level(finding));
      }
    }
  }

  private Optional<Finding> enter(NamespacePath path, boolean parentComplete) {
    rowsRead += ROWS_PER_INSPECTION;
    Optional<Finding> found;
    try (AppliedView view = leadership.view()) {
      found = runs.backlog(leadership).inspect(view, mount, path, handledIndex, parentComplete);
    }
    found.filter(finding -> finding.need() == Need.NOTHING).ifPresent(this::descend);
    return found.filter(finding -> finding.need() != Need.NOTHING);
  }

  /** The next subdirectory that is worth inspecting. Leaves the level at its end. */
  private Optional<NamespacePath> nextSubdirectory(Level level) {
    long id = level.finding.id();
    try (AppliedView view = leadership.view();
        RowCursor rows = view.scan(Family.CHILDREN, level.nextKey, KeyLayout.afterChildren(id))) {
      for (int read = 0; rows.valid(); rows.next(), rowsRead++) {
        if (read++ == STEP_ROWS) {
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
    levels.remove();
    return Optional.empty();
  }
}
