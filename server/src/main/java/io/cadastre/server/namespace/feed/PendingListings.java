package io.cadastre.server.namespace.feed;

import io.cadastre.core.api.proto.FeedToken;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of the tree that a reader has yet to receive as existing entries. Their changes are not
 * delivered, because the listing will show the outcome. A listing is never above an older one. Used
 * by one thread.
 */
final class PendingListings {
  /** These limits keep a position short enough for a URL. */
  private static final int MAX_LISTINGS = 32;

  private static final int MAX_BYTES = 2_048;

  /**
   * The entries below `root` that sort after `after`.
   *
   * @param obsolete the root has just left. The listing still determines which of the entries that
   *     moved with it are new to the reader
   */
  record Range(NamespacePath root, NamespacePath after, boolean obsolete) {
    boolean contains(NamespacePath path) {
      return root.isPrefixOf(path) && path.compareTo(after) > 0;
    }
  }

  private final NamespacePath watched;
  private final List<Range> ranges = new ArrayList<>();

  PendingListings(NamespacePath watched, List<FeedToken.Listing> stored) {
    this.watched = watched;
    for (FeedToken.Listing listing : stored) {
      Range range =
          new Range(
              absolute(listing.getRoot()), absolute(listing.getAfter()), listing.getObsolete());
      if (ranges.size() == MAX_LISTINGS || !range.root().isPrefixOf(range.after())) {
        throw FeedCursor.damaged();
      }
      ranges.add(range);
    }
  }

  private NamespacePath absolute(String relative) {
    return relative.isEmpty()
        ? watched
        : NamespacePath.of((watched.isRoot() ? "/" : watched + "/") + relative);
  }

  List<FeedToken.Listing> toProto() {
    return ranges.stream()
        .map(range ->
            FeedToken.Listing.newBuilder()
                .setRoot(range.root().relativeTo(watched))
                .setAfter(range.after().relativeTo(watched))
                .setObsolete(range.obsolete())
                .build())
        .toList();
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  boolean isFull() {
    return ranges.size() >= MAX_LISTINGS
        || toProto().stream().mapToInt(FeedToken.Listing::getSerializedSize).sum() >= MAX_BYTES;
  }

  boolean contains(NamespacePath path) {
    return !isEmpty() && ranges.stream().anyMatch(range -> range.contains(path));
  }

  /** Starts to list a directory, in place of the listings within it. */
  void begin(NamespacePath root) {
    ranges.removeIf(range -> root.isPrefixOf(range.root()));
    ranges.add(new Range(root, root, false));
  }

  /** The deepest directory at or above this one that holds all listings. */
  NamespacePath commonRoot(NamespacePath directory) {
    return ranges.stream().map(Range::root).reduce(directory, NamespacePath::commonAncestor);
  }

  /** Marks the listings at and below a path as obsolete. */
  void vacate(NamespacePath path) {
    ranges.replaceAll(range ->
        path.isPrefixOf(range.root()) ? new Range(range.root(), range.after(), true) : range);
  }

  void removeObsolete() {
    ranges.removeIf(Range::obsolete);
  }

  /** The listing to continue. */
  Range current() {
    return ranges.get(ranges.size() - 1);
  }

  /**
   * Moves the current listing past a path; false if an older listing covers it, and thus all that
   * follows.
   */
  boolean advance(NamespacePath path) {
    ranges.set(ranges.size() - 1, new Range(current().root(), path, false));
    return !contains(path);
  }

  void finishCurrent() {
    ranges.remove(ranges.size() - 1);
  }
}
