package io.cadastre.server.sync.table;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.DirectoryFacts;
import io.cadastre.server.transaction.access.Resolution;

/**
 * Decides which accesses get the sync interval 0 when the caller asks for fresh tables: those to a
 * log, and all others inside a table except for the status of a known data file. An engine reads
 * the log first, which makes the table known before its data directories are accessed. Thread-safe.
 */
public final class TableRule {
  private final DirectoryFacts facts;

  public TableRule(DirectoryFacts facts) {
    this.facts = facts;
  }

  /**
   * The options in force for one access.
   *
   * @param mountPoint of the path's mount; directories above it belong to another store
   * @param target the path, resolved in this view; null if it lies below a file
   * @param recursive whether the access concerns everything below the path
   */
  public SyncOptions options(
      AppliedView view,
      NamespacePath mountPoint,
      NamespacePath path,
      Resolution target,
      boolean recursive,
      SyncOptions asked) {
    boolean due =
        asked.getFreshTables()
            && (TableLayouts.isInLog(path)
                || (!recursive && TableLayouts.mayBeLog(path))
                || (target != null && isMutablePartOfTable(view, mountPoint, target)));
    return due ? asked.toBuilder().setIntervalMillis(0).build() : asked;
  }

  private boolean isMutablePartOfTable(
      AppliedView view, NamespacePath mountPoint, Resolution target) {
    if (target.isDirectory()) {
      if (TableLayouts.isTable(view, facts, target.id())) {
        return true;
      }
    } else if (target.exists() && TableLayouts.isDataFile(target.path().name())) {
      return false;
    }
    for (int i = target.directories().size() - 1; i >= mountPoint.depth(); i--) {
      if (TableLayouts.isTable(view, facts, target.directories().get(i).id())) {
        return true;
      }
    }
    return false;
  }
}
