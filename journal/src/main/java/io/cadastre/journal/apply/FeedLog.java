package io.cadastre.journal.apply;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.FeedChangeRow;
import io.cadastre.journal.record.proto.FeedOffset;
import io.cadastre.journal.record.proto.FeedRow;
import io.cadastre.journal.record.proto.PutFeed;
import io.cadastre.journal.record.proto.TrimFeed;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the records of feeds, and appends the changes that {@link FeedObserver} derives. Its
 * limits are part of the stored format. Used by the apply thread.
 */
final class FeedLog {
  /** After a log entry has derived this much, its renamed directories omit their entries. */
  private static final long AMPLE_ENTRY_BYTES = 16L << 20;

  /**
   * Bounds the heap. Only a load below huge paths or ACLs derives more from one log entry; the feed
   * then discards its changes, so all earlier positions expire.
   */
  private static final long MAX_ENTRY_BYTES = 64L << 20;

  /** The key and the offset of a change, approximately. */
  private static final int ROW_OVERHEAD_BYTES = 36;

  /** One feed, with the changes of the current batch. */
  static final class Feed {
    private final long id;
    private final NamespacePath path;
    private final FeedRow.Builder row;
    private boolean dirty;

    private Feed(FeedRow row) {
      this.id = row.getSettings().getId();
      this.path = FeedRows.path(row);
      this.row = row.toBuilder();
    }

    boolean contains(NamespacePath other) {
      return path.isPrefixOf(other);
    }

    /** Whether a path is in the feed or above it. */
    boolean overlaps(NamespacePath other) {
      return contains(other) || other.isPrefixOf(path);
    }
  }

  private final StoreBatch batch;
  private final ClusterState state;
  private List<Feed> feeds;
  private long entryIndex;
  private long entryBytes;

  FeedLog(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
    this.feeds = FeedRows.all(batch.stored(Family.FEEDS)).stream().map(Feed::new).toList();
  }

  /** The feeds by id. The list is replaced when a feed is created or dropped. */
  List<Feed> feeds() {
    return feeds;
  }

  void put(PutFeed settings) {
    Feed feed = find(settings.getId()).orElseGet(() -> create(settings));
    require(feed.path.toString().equals(settings.getPath()), "PutFeed with another path");
    feed.row.setSettings(settings);
    feed.dirty = true;
  }

  private Feed create(PutFeed settings) {
    FeedOffset start = FeedOffset.newBuilder().setMillis(state.clusterMillis).build();
    Feed feed =
        new Feed(
            FeedRow.newBuilder().setSettings(settings).setTrimmed(start).setLast(start).build());
    require(
        feeds.stream().noneMatch(other -> other.overlaps(feed.path)), "PutFeed of a nested feed");
    feeds =
        Stream.concat(feeds.stream(), Stream.of(feed))
            .sorted(Comparator.comparingLong(each -> each.id))
            .toList();
    return feed;
  }

  void drop(long id) {
    find(id)
        .ifPresent(feed -> {
          trim(feed, feed.row.getLast());
          batch.delete(Family.FEEDS, KeyLayout.id(id));
          feeds = feeds.stream().filter(other -> other.id != id).toList();
        });
  }

  /** The leader plans a trim without a lock, so the feed or the change may be gone. */
  void trim(TrimFeed trim) {
    Optional<Feed> feed = find(trim.getId());
    byte[] row = batch.get(Family.FEED_CHANGES, FeedRows.key(trim.getId(), trim.getSequence()));
    if (feed.isPresent() && row != null) {
      trim(feed.get(), FeedRows.change(row).getOffset());
    }
  }

  private void trim(Feed feed, FeedOffset through) {
    batch.deleteRange(
        Family.FEED_CHANGES,
        FeedRows.key(feed.id, feed.row.getTrimmed().getSequence() + 1),
        FeedRows.key(feed.id, through.getSequence() + 1));
    feed.row.setTrimmed(through);
    feed.dirty = true;
  }

  void append(Feed feed, FeedChangeRow change) {
    long bytes = change.getSerializedSize() + ROW_OVERHEAD_BYTES;
    entryBytes = entryBytes() + bytes;
    entryIndex = state.stateIndex();
    FeedOffset previous = feed.row.getLast();
    FeedOffset offset =
        FeedOffset.newBuilder()
            .setSequence(previous.getSequence() + 1)
            .setMillis(state.clusterMillis)
            .setBytes(previous.getBytes() + bytes)
            .build();
    feed.row.setLast(offset);
    feed.dirty = true;
    if (entryBytes > MAX_ENTRY_BYTES) {
      trim(feed, offset);
    } else {
      batch.put(
          Family.FEED_CHANGES,
          FeedRows.key(feed.id, offset.getSequence()),
          change.toBuilder().setOffset(offset).build().toByteArray());
    }
  }

  /** How many bytes the current log entry may still spend on the entries of renamed directories. */
  long spareBytes() {
    return AMPLE_ENTRY_BYTES - entryBytes();
  }

  private long entryBytes() {
    return entryIndex == state.stateIndex() ? entryBytes : 0;
  }

  void flush() {
    for (Feed feed : feeds) {
      if (feed.dirty) {
        batch.put(Family.FEEDS, KeyLayout.id(feed.id), feed.row.build().toByteArray());
        feed.dirty = false;
      }
    }
  }

  private Optional<Feed> find(long id) {
    require(state.formatLevel >= OldLevels.FEEDS, "A record of a feed is too new");
    return feeds.stream().filter(feed -> feed.id == id).findFirst();
  }

  private void require(boolean condition, String what) {
    if (!condition) {
      throw new ApplyException(what, state.stateIndex());
    }
  }
}
