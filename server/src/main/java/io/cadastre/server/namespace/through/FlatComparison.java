package io.cadastre.server.namespace.through;

import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Optional;

/**
 * Finds the first key of a bucket's subtree that a checked delete must not remove. It takes one
 * request for each page of keys, where a {@link SubtreeComparison} takes one for each directory,
 * but it cannot tell whether the store lacks a known entry. Used by one thread at a time.
 */
final class FlatComparison {
  private String lastKey;
  private long entries;

  /** How many of the store's entries were compared. */
  long entries() {
    return entries;
  }

  /** As {@link SubtreeComparison#advance}. The result never says that an entry is missing. */
  Optional<SubtreeComparison.Result> advance(
      FencedStore store, OpenIntent delete, long untilNanos) {
    String top = delete.getStorePaths(0);
    DeleteCheck check = new DeleteCheck(store, delete);
    try (UfsFlatListing listing = store.raw().listFlat(top, lastKey, null, store.deadline())) {
      UfsFlatListing.Page page;
      do {
        page = listing.next(store.deadline());
        if (!page.unreadable().isEmpty()) {
          return ended(UfsPath.child(top, page.unreadable().get(0).name()) + " cannot be read");
        }
        for (UfsFlatListing.Entry entry : page.entries()) {
          if (!check.test(UfsPath.child(top, entry.path()), entry.status())) {
            return ended(check.difference().orElseThrow());
          }
          lastKey = entry.key();
          entries++;
        }
      } while (!page.last() && (page.entries().isEmpty() || System.nanoTime() - untilNanos < 0));
      return page.last() ? ended(null) : Optional.empty();
    } catch (UfsException e) {
      throw SubtreeComparison.failed(e);
    }
  }

  private static Optional<SubtreeComparison.Result> ended(String difference) {
    return Optional.of(new SubtreeComparison.Result(difference, false));
  }
}
