package io.cadastre.server.sync.compare;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;

/**
 * Joins the entries of a store with the rows of the namespace in one interval of names. On both
 * sides, names strictly ascend in unsigned UTF-8 bytes. Its only side effect is advancing the
 * cursor.
 */
public final class MergeJoin {
  /** Receives each name, in order. The side that lacks the name is null. */
  public interface Pairs {
    void accept(String name, UfsStatus status, byte[] row) throws InterruptedException;
  }

  private MergeJoin() {}

  /**
   * @param rows positioned at the beginning of the interval
   * @param upTo the last name of the interval; null if it has no end
   */
  public static void join(List<UfsStatus> entries, RowCursor rows, String upTo, Pairs pairs)
      throws InterruptedException {
    int next = 0;
    for (; rows.valid(); rows.next()) {
      String name = KeyLayout.nameOf(rows.key());
      if (upTo != null && NamespacePath.compareNames(name, upTo) > 0) {
        break;
      }
      int order = -1;
      while (next < entries.size()
          && (order = NamespacePath.compareNames(entries.get(next).name(), name)) < 0) {
        pairs.accept(entries.get(next).name(), entries.get(next++), null);
      }
      pairs.accept(name, order == 0 ? entries.get(next++) : null, rows.value());
    }
    for (UfsStatus status : entries.subList(next, entries.size())) {
      pairs.accept(status.name(), status, null);
    }
  }
}
