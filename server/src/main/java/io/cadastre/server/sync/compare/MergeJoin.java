package io.cadastre.server.sync.compare;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;

/**
 * Joins one page of a store's listing with the rows of the namespace in the same range. On both
 * sides, names strictly ascend in unsigned UTF-8 bytes. A listing that is out of order is refused,
 * because entries would seem to be missing. Its only side effect is advancing the cursor. Used by
 * one thread.
 */
public final class MergeJoin {
  /** Receives each name, in order. */
  public interface Pairs {
    void onlyInStore(UfsStatus status);

    void onlyInNamespace(String name, byte[] row);

    void inBoth(UfsStatus status, byte[] row);
  }

  private String last;

  /**
   * Joins one page.
   *
   * @param entries the page's entries
   * @param namespace positioned after the last name of the previous page
   * @param lastPage whether all remaining rows are missing in the store
   * @param upTo the page covers the names up to this one, even if it has no entry for them; null
   *     for its last entry
   * @throws MetadataException STORE_UNAVAILABLE if the names of the listing do not ascend
   */
  public void join(
      List<UfsStatus> entries, RowCursor namespace, boolean lastPage, String upTo, Pairs pairs) {
    for (UfsStatus status : entries) {
      if (last != null && NamespacePath.compareNames(last, status.name()) >= 0) {
        throw outOfOrder(status.name(), last);
      }
      last = status.name();
      while (namespace.valid()) {
        String name = KeyLayout.nameOf(namespace.key());
        int order = NamespacePath.compareNames(name, status.name());
        if (order >= 0) {
          break;
        }
        pairs.onlyInNamespace(name, namespace.value());
        namespace.next();
      }
      if (namespace.valid() && KeyLayout.nameOf(namespace.key()).equals(status.name())) {
        pairs.inBoth(status, namespace.value());
        namespace.next();
      } else {
        pairs.onlyInStore(status);
      }
    }
    while (namespace.valid()
        && (lastPage
            || (upTo != null
                && NamespacePath.compareNames(KeyLayout.nameOf(namespace.key()), upTo) <= 0))) {
      pairs.onlyInNamespace(KeyLayout.nameOf(namespace.key()), namespace.value());
      namespace.next();
    }
  }

  /** The error for a listing whose names or keys do not ascend. */
  public static MetadataException outOfOrder(String name, String after) {
    return new MetadataException(
            ErrorCode.STORE_UNAVAILABLE,
            "The store's listing is not in ascending order, so it cannot be used for a sync")
        .with("name", name)
        .with("after", after);
  }
}
