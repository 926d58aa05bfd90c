package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.SkippedRows;
import io.cadastre.journal.record.proto.SkippedRow;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.transaction.Resolution;

/** Reports the entries that a read leaves out because syncs had to skip them. Stateless. */
final class SkippedEntries {
  private SkippedEntries() {}

  /** Adds their number and a stale reason, if the directory or its subtree has any. */
  static void report(
      AppliedView view, Resolution directory, boolean recursive, ServedAt.Builder served) {
    long id = directory.id();
    SkippedRow row = SkippedRows.of(view, directory.parentId(), id);
    long count = recursive ? row.getTotal() : row.getOwn().getCount();
    if (count == 0) {
      return;
    }
    StringBuilder path =
        new StringBuilder(directory.path().isRoot() ? "" : directory.path().toString());
    while (!row.hasOwn()) {
      long parentId = id;
      id = SkippedRows.firstBelow(view, parentId);
      row = SkippedRows.of(view, parentId, id);
      byte[] name = DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(id))).name();
      path.append('/').append(KeyLayout.text(name));
    }
    // The example comes last, because the text is cut at a name that the caller may not list.
    String reason =
        (count == 1
                ? "1 entry of the store was skipped: "
                : count + " entries of the store were skipped, for example ")
            + path
            + "/"
            + row.getOwn().getName()
            + " ("
            + row.getOwn().getReason()
            + ")";
    String other = served.getStaleReason();
    served
        .setSkippedEntries(count)
        .setStaleReason(other.isEmpty() ? reason : other + "; " + reason);
  }
}
