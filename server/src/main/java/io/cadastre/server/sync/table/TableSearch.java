package io.cadastre.server.sync.table;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.cache.DirectoryFacts;
import io.cadastre.server.transaction.Resolution;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/** Finds the tables that a recursive listing passes through. Stateless; reads many rows. */
public final class TableSearch {
  /**
   * The search delays the listing's first page, so it must not grow with the number of files.
   * Tables lie near the top of a tree, and the search is breadth-first.
   */
  static final int MAX_ENTRIES = 10_000;

  private record Directory(NamespacePath path, long id) {}

  private TableSearch() {}

  /** The outermost tables strictly below a path; none if the path is a table itself. */
  public static List<NamespacePath> below(AppliedView view, DirectoryFacts facts, Resolution top) {
    List<NamespacePath> tables = new ArrayList<>();
    ArrayDeque<Directory> pending = new ArrayDeque<>();
    if (top.isDirectory() && !TableLayouts.isTable(view, facts, top.id())) {
      pending.add(new Directory(top.path(), top.id()));
    }
    int seen = 0;
    while (!pending.isEmpty() && seen < MAX_ENTRIES) {
      Directory directory = pending.remove();
      try (RowCursor entries = view.children(directory.id())) {
        for (; entries.valid() && seen < MAX_ENTRIES; entries.next()) {
          seen++;
          byte[] row = entries.value();
          if (InodeRow.isDirectory(row)) {
            NamespacePath path = directory.path().child(KeyLayout.nameOf(entries.key()));
            if (TableLayouts.isTable(view, facts, InodeRow.id(row))) {
              tables.add(path);
            } else {
              pending.add(new Directory(path, InodeRow.id(row)));
            }
          }
        }
      }
    }
    return tables;
  }
}
