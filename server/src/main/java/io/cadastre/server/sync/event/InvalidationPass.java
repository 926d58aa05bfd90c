package io.cadastre.server.sync.event;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.Backlog;
import io.cadastre.server.sync.freshness.Backlog.Finding;
import io.cadastre.server.sync.freshness.Backlog.Need;
import io.cadastre.server.transaction.Leadership;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Finds the directories of a mount that have newer invalidations than an earlier pass has handled.
 * The index of changed subdirectories leads to them; only after a restart or an overflow of that
 * index are directories scanned. A pass always continues in the deepest open directory, which
 * bounds their number. It holds no view between steps. Used by one thread.
 */
final class InvalidationPass {
  private static final int STEP_ROWS = 1_000;

  /** Reading this many rows counts as one request, which bounds the CPU time of a pass too. */
  private static final double ROWS_PER_REQUEST = 500;

  /** Inspecting a directory takes about as long as reading this many rows. */
  private static final int ROWS_PER_INSPECTION = 20;

  /** The subdirectories of a directory that are still to be inspected. */
  private static final class Level {
    final NamespacePath path;
    final Queue<String> names = new ArrayDeque<>();

    /** Where the scan for more names continues; null if there are no more. */
    byte[] nextKey;

    Level(NamespacePath path) {
      this.path = path;
    }
  }

  private final Leadership leadership;
  private final Backlog backlog;
  private final MountPoint mount;
  private final long handledIndex;
  private final Queue<Level> levels =
      new PriorityQueue<>(Comparator.comparingInt(level -> -level.path.depth()));
  private boolean begun;
  private long rowsRead;

  InvalidationPass(Leadership leadership, Backlog backlog, MountPoint mount, long handledIndex) {
    this.leadership = leadership;
    this.backlog = backlog;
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
      return inspect(mount.path());
    }
    Level level = levels.element();
    if (level.names.isEmpty()) {
      scan(level);
    }
    String name = level.names.poll();
    if (level.names.isEmpty() && level.nextKey == null) {
      levels.remove();
    }
    return name == null || !NameStates.fits(level.path, name)
        ? Optional.empty()
        : inspect(level.path.child(name));
  }

  /** Adds a directory's subdirectories. Its run must have ended, because it may create some. */
  void descend(Finding finding) {
    Level level = new Level(finding.path());
    try (AppliedView view = leadership.view()) {
      backlog
          .candidates(view, mount, finding, handledIndex)
          .ifPresentOrElse(
              level.names::addAll, () -> level.nextKey = KeyLayout.firstChild(finding.id()));
    }
    if (!level.names.isEmpty() || level.nextKey != null) {
      levels.add(level);
    }
  }

  private Optional<Finding> inspect(NamespacePath path) {
    rowsRead += ROWS_PER_INSPECTION;
    Optional<Finding> found;
    try (AppliedView view = leadership.view()) {
      found = backlog.inspect(view, mount, path, handledIndex);
    }
    found.filter(finding -> finding.need() == Need.NOTHING).ifPresent(this::descend);
    return found.filter(finding -> finding.need() != Need.NOTHING);
  }

  private void scan(Level level) {
    try (AppliedView view = leadership.view();
        RowCursor rows =
            view.scan(
                Family.CHILDREN,
                level.nextKey,
                KeyLayout.afterChildren(KeyLayout.parentOf(level.nextKey)))) {
      boolean complete = backlog.isComplete(view, mount, level.path);
      for (int read = 0; rows.valid() && read < STEP_ROWS; rows.next(), read++, rowsRead++) {
        byte[] row = rows.value();
        if (InodeRow.isDirectory(row)
            && backlog.isCandidate(view, complete, InodeRow.id(row), handledIndex)) {
          level.names.add(KeyLayout.nameOf(rows.key()));
        }
      }
      level.nextKey = rows.valid() ? rows.key() : null;
    }
  }
}
