package io.cadastre.server.namespace.operation;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Applies the {@link RemovalRule} to the rows of a subtree, depth first. It keeps one position for
 * each level, and no view between slices. By the directory totals, it skips the entries of
 * directories without subdirectories, and whatever an earlier inspection has covered.
 */
final class RowInspection implements Inspection {
  private static final int ROWS_PER_SLICE = 20_000;

  /** Entering a directory takes about as long as reading this many rows. */
  private static final int ROWS_PER_DIRECTORY = 10;

  /** A directory whose entries are being read. */
  private static final class Level {
    final NamespacePath path;
    final long id;
    final InodeAccess access;
    final long checkedIndex;
    byte[] nextKey;

    Level(NamespacePath path, long id, InodeAccess access, long checkedIndex) {
      this.path = path;
      this.id = id;
      this.access = access;
      this.checkedIndex = checkedIndex;
      this.nextKey = KeyLayout.firstChild(id);
    }
  }

  private final RemovalRule rule;
  private final int wantedIfEmpty;
  private final Deque<Level> levels = new ArrayDeque<>();
  private long entries;
  private long rowsLeft;

  /**
   * Checks the top directory itself.
   *
   * @param wantedIfEmpty the permission bits that a directory without rows requires
   * @param checkedIndex the state index up to which the subtree has passed; 0 if it has not
   */
  RowInspection(
      AppliedView view, RemovalRule rule, Resolution top, int wantedIfEmpty, long checkedIndex) {
    this.rule = rule;
    this.wantedIfEmpty = wantedIfEmpty;
    enter(view, top.path(), top.row(), checkedIndex);
  }

  @Override
  public long mountId() {
    return 0;
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public boolean advance(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      return advance(view, ROWS_PER_SLICE);
    }
  }

  /** Reads about this many rows at most, and returns whether the whole subtree has passed. */
  boolean advance(AppliedView view, long maxRows) {
    rowsLeft = maxRows;
    while (!levels.isEmpty() && rowsLeft > 0) {
      read(view, levels.element());
    }
    return levels.isEmpty();
  }

  /** Reads entries until the level ends, a subdirectory has to be read, or the slice is over. */
  private void read(AppliedView view, Level level) {
    boolean sticky = rule.checksEntries(level.access);
    try (RowCursor rows =
        view.scan(Family.CHILDREN, level.nextKey, KeyLayout.afterChildren(level.id))) {
      for (; rows.valid(); rows.next()) {
        if (rowsLeft <= 0 || levels.element() != level) {
          level.nextKey = rows.key();
          return;
        }
        rowsLeft--;
        entries++;
        byte[] row = rows.value();
        if (sticky) {
          InodeAccess entry = InodeAccess.of(InodeRow.body(row));
          rule.checkEntry(level.path, level.access, KeyLayout.nameOf(rows.key()), entry);
        }
        if (InodeRow.isDirectory(row)) {
          NamespacePath path = RemovalRule.pathOf(level.path, KeyLayout.nameOf(rows.key()));
          enter(view, path, row, level.checkedIndex);
        }
      }
    }
    levels.remove(level);
  }

  private void enter(AppliedView view, NamespacePath path, byte[] row, long checkedAbove) {
    rowsLeft -= ROWS_PER_DIRECTORY;
    long id = InodeRow.id(row);
    // A directory that has moved here was not checked, however old its rows are.
    long checked = checkedAbove > 0 && !hasMoved(view, id, checkedAbove) ? checkedAbove : 0;
    TotalsRow totals = view.totals(id);
    if (checked > 0 && Math.max(InodeRow.changeIndex(row), totals.changeIndex()) <= checked) {
      return;
    }
    InodeAccess access = InodeAccess.of(InodeRow.body(row));
    checkHidden(view, path, id, access);
    if (!Permissions.allows(rule.caller(), access, RemovalRule.ALL)) {
      if (DeleteOperation.isEmpty(view, id)) {
        Permissions.check(rule.caller(), path, access, wantedIfEmpty);
        return;
      }
      rule.checkDirectory(path, access);
    }
    if (totals.directories() > 0 || rule.checksEntries(access)) {
      levels.push(new Level(path, id, access, checked));
    }
  }

  /** An excluded entry counts as if it were listed. A hidden directory may have any entries. */
  private void checkHidden(AppliedView view, NamespacePath path, long id, InodeAccess access) {
    HiddenRows.forEach(
        view,
        id,
        (name, body) -> {
          InodeAccess entry = InodeAccess.of(body);
          rule.checkDirectory(path, access);
          rule.checkEntry(path, access, name, entry);
          if (body.getKind() == InodeKind.DIRECTORY) {
            NamespacePath below = RemovalRule.pathOf(path, name);
            rule.checkDirectory(below, entry);
            checkHidden(view, below, body.getId(), entry);
          }
        });
  }

  private static boolean hasMoved(AppliedView view, long directoryId, long sinceIndex) {
    byte[] row = view.get(Family.DIRECTORIES, KeyLayout.id(directoryId));
    return DirectoryRow.decode(row).reparentIndex() > sinceIndex;
  }
}
