package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Compares a locked subtree with its store. It finds the first entry of the store that is unknown
 * or different in the namespace, and whether the store lacks any known entry. It joins each
 * directory's listing with its rows once, in name order, so memory grows only with the depth. It
 * can run in parts, and holds no view between them. Used by one thread at a time.
 */
final class SubtreeComparison {
  /**
   * The result of a comparison.
   *
   * @param difference describes the first entry that differs from the namespace; null if none does
   * @param missing whether the store lacks a known entry
   */
  record Result(String difference, boolean missing) {}

  /** A directory on the current path of the traversal. */
  private static final class Level {
    private final String storePath;
    private final long id;
    private boolean listed;

    /** The last name that was compared or, once it is listed, descended into; null for none. */
    private String last;

    private Level(String storePath, long id) {
      this.storePath = storePath;
      this.id = id;
    }
  }

  private final ArrayDeque<Level> levels = new ArrayDeque<>();

  /** The deepest level's listing. Stays open between calls, because some stores sort to list. */
  private UfsListing listing;

  private boolean missing;
  private long entries;

  SubtreeComparison(String storePath, long directoryId) {
    levels.push(new Level(storePath, directoryId));
  }

  /** How many of the store's entries were compared. */
  long entries() {
    return entries;
  }

  /**
   * Compares everything.
   *
   * @param namespacePath for messages
   * @throws MetadataException STORE_UNAVAILABLE if the store cannot be read; DEADLINE_EXCEEDED
   */
  Result compare(FencedStore store, String namespacePath, long deadlineNanos) {
    try {
      return advance(store, deadlineNanos)
          .orElseThrow(() ->
              new MetadataException(
                      ErrorCode.DEADLINE_EXCEEDED,
                      "The subtree is too large to compare with its store before the deadline;"
                          + " use a longer timeout, or delete it in parts")
                  .with("path", namespacePath));
    } finally {
      release();
    }
  }

  /**
   * Compares at least one page, and continues until the given time.
   *
   * @return empty if there is more to compare
   * @throws MetadataException STORE_UNAVAILABLE if the store cannot be read; the call can be
   *     retried
   */
  Optional<Result> advance(FencedStore store, long untilNanos) {
    try (AppliedView view = store.call().view()) {
      do {
        String difference = comparePage(store, view, levels.peek());
        if (difference != null) {
          release();
          return Optional.of(new Result(difference, missing));
        }
        while (!levels.isEmpty() && levels.peek().listed) {
          descendOrLeave(view, levels.peek());
        }
      } while (!levels.isEmpty() && System.nanoTime() - untilNanos < 0);
      return levels.isEmpty() ? Optional.of(new Result(null, missing)) : Optional.empty();
    } catch (UfsException e) {
      release();
      throw failed(e);
    }
  }

  static MetadataException failed(UfsException e) {
    return new MetadataException(
        ErrorCode.STORE_UNAVAILABLE,
        "The subtree cannot be compared with its store: " + e.getMessage(),
        e);
  }

  /** Closes the listing that is open. The comparison can continue afterwards. */
  void release() {
    if (listing != null) {
      listing.close();
      listing = null;
    }
  }

  private void descendOrLeave(AppliedView view, Level level) {
    try (RowCursor rows = rowsAfterLast(view, level)) {
      while (rows.valid() && !InodeRow.isDirectory(rows.value())) {
        rows.next();
      }
      if (rows.valid()) {
        level.last = KeyLayout.nameOf(rows.key());
        levels.push(
            new Level(UfsPath.child(level.storePath, level.last), InodeRow.id(rows.value())));
      } else {
        levels.pop();
      }
    }
  }

  private static RowCursor rowsAfterLast(AppliedView view, Level level) {
    RowCursor rows = view.children(level.id);
    if (level.last != null) {
      rows.seek(KeyLayout.child(level.id, level.last));
      if (rows.valid() && KeyLayout.nameOf(rows.key()).equals(level.last)) {
        rows.next();
      }
    }
    return rows;
  }

  /** Returns the first difference; null if there is none. */
  private String comparePage(FencedStore store, AppliedView view, Level level) {
    UfsListing.Page page;
    try {
      if (listing == null) {
        listing = store.list(level.storePath, level.last);
      }
      page = listing.next(store.deadline());
    } catch (UfsException e) {
      if (e.kind() == Kind.REPLACED) {
        return level.storePath + " was replaced during the comparison";
      }
      if (e.kind() == Kind.NOT_A_DIRECTORY) {
        return level.storePath + " is no longer a directory";
      }
      if (e.kind() != Kind.ABSENT) {
        throw e;
      }
      release();
      missing = true;
      levels.pop();
      return null;
    }
    if (!page.unreadable().isEmpty()) {
      return UfsPath.child(level.storePath, page.unreadable().get(0).name()) + " cannot be read";
    }
    try (RowCursor rows = rowsAfterLast(view, level)) {
      String difference = join(store, page, rows, level);
      if (difference == null && page.last()) {
        release();
        missing |= rows.valid();
        level.listed = true;
        level.last = null;
      }
      return difference;
    }
  }

  private String join(FencedStore store, UfsListing.Page page, RowCursor rows, Level level) {
    for (UfsStatus entry : page.entries()) {
      String name = entry.name();
      if (level.last != null && NamespacePath.compareNames(level.last, name) >= 0) {
        throw new UfsException(
            Kind.UNKNOWN, "the store's listing is not in order: " + level.storePath);
      }
      skipMissing(rows, name);
      String path = UfsPath.child(level.storePath, name);
      if (!rows.valid() || !KeyLayout.nameOf(rows.key()).equals(name) || store.excludes(path)) {
        return store.describeUnknown(path);
      }
      if (!same(store, InodeRow.body(rows.value()), entry)) {
        return path + " has changed";
      }
      rows.next();
      level.last = name;
      entries++;
    }
    return null;
  }

  private void skipMissing(RowCursor rows, String name) {
    while (rows.valid() && NamespacePath.compareNames(KeyLayout.nameOf(rows.key()), name) < 0) {
      missing |= !InodeRow.body(rows.value()).getIncomplete();
      rows.next();
    }
  }

  static boolean same(FencedStore store, InodeBody known, UfsStatus entry) {
    InodeKind kind =
        entry.isDirectory()
            ? InodeKind.DIRECTORY
            : entry.isSymlink() ? InodeKind.SYMLINK : InodeKind.FILE;
    // The contents of an incomplete file can arrive at any time.
    return known.getKind() == kind
        && (known.getIncomplete()
            || known.getFingerprint().isEmpty()
            || store.raw().isSameContent(known.getFingerprint(), entry.fingerprint()));
  }
}
