package io.cadastre.server.namespace.feed;

import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedChange.Kind;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedChangeRow;
import io.cadastre.journal.record.proto.FeedChangeRow.Location;
import java.util.Optional;

/**
 * Turns a stored change into what it means for one reader. The reader sees a path if it is below
 * the watched directory, is permitted, and is in no pending listing. So a rename is a creation for
 * a reader that sees only its destination, and a deletion for one that sees only its source. Used
 * by one thread.
 */
final class ChangeTranslator {
  private static final InodeBody SOME_DIRECTORY =
      InodeBody.newBuilder().setKind(InodeKind.DIRECTORY).build();

  private final FeedCursor cursor;
  private final NamespacePath watched;
  private final PendingListings listings;
  private final FeedAccess access;

  ChangeTranslator(FeedCursor cursor, FeedAccess access) {
    this.cursor = cursor;
    this.watched = cursor.watched();
    this.listings = cursor.listings();
    this.access = access;
  }

  /**
   * Translates the row after the cursor, and advances the cursor. If the position has no room for
   * the row's listing, it returns a RESET that merges the listings instead, and the row must be
   * passed again.
   */
  Optional<FeedChange.Builder> translate(FeedChangeRow row) {
    if (row.getKind() != FeedChangeRow.Kind.CARRIED) {
      listings.removeObsolete();
    }
    Optional<NamespacePath> from = row.hasFrom() ? relevant(row.getFrom()) : Optional.empty();
    Optional<NamespacePath> to = row.hasTo() ? relevant(row.getTo()) : Optional.empty();
    Optional<NamespacePath> toList = to.filter(path -> revealsEntries(row));
    if (toList.filter(this::isBelow).isPresent() && listings.isFull()) {
      NamespacePath root = listings.commonRoot(toList.get().parent());
      listings.begin(root);
      return Optional.of(ofDirectory(Kind.RESET, root));
    }
    cursor.advance(row.getOffset());
    from.ifPresent(listings::vacate);
    toList.ifPresent(path -> listings.begin(isBelow(path) ? path : watched));
    if (to.isPresent() && (closes(row) || (opens(row) && toList.isPresent()))) {
      return Optional.of(
          isBelow(to.get()) ? of(Kind.RESET, to.get(), row) : ofDirectory(Kind.RESET, watched));
    }
    return to.filter(this::isBelow)
        .map(path -> arrival(row, from, path))
        .or(() -> from.flatMap(path -> departure(row, path)));
  }

  /** The path, if the reader sees it or it leads to the watched directory. */
  private Optional<NamespacePath> relevant(Location location) {
    NamespacePath path = NamespacePath.of(location.getPath());
    boolean relevant =
        isBelow(path)
            ? !listings.contains(path) && access.allowsNow(path.parent())
            : path.isPrefixOf(watched);
    return relevant && access.allowed(location) ? Optional.of(path) : Optional.empty();
  }

  private boolean isBelow(NamespacePath path) {
    return path.depth() > watched.depth() && watched.isPrefixOf(path);
  }

  /** Whether entries become visible that have no rows of their own. */
  private boolean revealsEntries(FeedChangeRow row) {
    return row.getEntriesOmitted() && (row.getKind() == FeedChangeRow.Kind.RENAMED || opens(row));
  }

  private boolean opens(FeedChangeRow row) {
    return row.hasOldAccess()
        && !access.allowed(row.getOldAccess())
        && access.allowed(row.getNewAccess());
  }

  private boolean closes(FeedChangeRow row) {
    return row.hasOldAccess()
        && access.allowed(row.getOldAccess())
        && !access.allowed(row.getNewAccess());
  }

  private static FeedChange.Builder arrival(
      FeedChangeRow row, Optional<NamespacePath> from, NamespacePath path) {
    if (from.isPresent()) {
      return of(Kind.RENAMED, path, row).setOldPath(from.get().toString());
    }
    Kind kind =
        switch (row.getKind()) {
          case COMPLETED -> Kind.COMPLETED;
          case CHANGED -> Kind.CHANGED;
          default -> Kind.CREATED;
        };
    return of(kind, path, row);
  }

  private Optional<FeedChange.Builder> departure(FeedChangeRow row, NamespacePath path) {
    if (row.getKind() == FeedChangeRow.Kind.CARRIED) {
      // The change of its directory has covered it.
      return Optional.empty();
    }
    if (isBelow(path)) {
      return Optional.of(of(Kind.DELETED, path, row));
    }
    return FeedAccess.isDirectory(FeedRows.inode(row.getInode()))
        ? Optional.of(ofDirectory(Kind.DELETED, watched))
        : Optional.empty();
  }

  private static FeedChange.Builder of(Kind kind, NamespacePath path, FeedChangeRow row) {
    return FeedChange.newBuilder()
        .setKind(kind)
        .setPath(path.toString())
        .setInode(FeedRows.inode(row.getInode()))
        .setMtimeMillis(row.getMtimeMillis());
  }

  private static FeedChange.Builder ofDirectory(Kind kind, NamespacePath path) {
    return FeedChange.newBuilder().setKind(kind).setPath(path.toString()).setInode(SOME_DIRECTORY);
  }
}
