package io.cadastre.server.sync.table;

import io.cadastre.core.block.Column;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.DirectoryFacts;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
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

  private record Directory(NamespacePath path, long id, String after) {}

  private TableSearch() {}

  /** The outermost tables strictly below a path; none if the path is a table itself. */
  public static List<NamespacePath> below(AppliedView view, PathResolver resolver, Resolution top) {
    DirectoryFacts facts = resolver.facts();
    List<NamespacePath> tables = new ArrayList<>();
    ArrayDeque<Directory> pending = new ArrayDeque<>();
    if (top.isDirectory() && !TableLayouts.isTable(view, facts, top.id())) {
      pending.add(new Directory(top.path(), top.id(), ""));
    }
    for (int left = MAX_ENTRIES; !pending.isEmpty() && left > 0; ) {
      Directory directory = pending.remove();
      EntryBlock block = resolver.blocks().get(view, directory.id(), directory.after(), left);
      int end = Math.min(left, block.count());
      left -= end;
      for (int i = block.firstDirectory(0, end); i < end; i = block.firstDirectory(i + 1, end)) {
        NamespacePath path = directory.path().child(block.names().get(i));
        if (TableLayouts.isTable(view, facts, block.get(Column.ID, i))) {
          tables.add(path);
        } else {
          pending.add(new Directory(path, block.get(Column.ID, i), ""));
        }
      }
      if (!block.isLast()) {
        pending.push(new Directory(directory.path(), directory.id(), block.names().get(end - 1)));
      }
    }
    return tables;
  }
}
