package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.FeedChangeRow.Access;
import io.cadastre.journal.record.proto.FeedChangeRow.Location;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds and caches the path, the access restrictions and the feeds of a directory. Used by the
 * apply thread.
 */
final class FeedDirectories {
  private static final int MAX_CACHED = 10_000;
  private static final int LISTABLE_BY_ALL = 0555;

  /**
   * A directory as the parent of entries.
   *
   * @param path empty in a deleted subtree, and beyond the longest valid path
   * @param restrictions of this directory and those above it
   * @param feeds the feeds that contain it or are below it
   */
  record Directory(
      Optional<NamespacePath> path, List<Access> restrictions, List<FeedLog.Feed> feeds) {
    static final Directory UNREACHABLE = new Directory(Optional.empty(), List.of(), List.of());

    /** Only the root has an empty name. */
    Entry entry(String name) {
      return new Entry(
          this, name.isEmpty() ? path : path.flatMap(own -> FeedRows.child(own, name)));
    }
  }

  /** A name in a directory. */
  record Entry(Directory parent, Optional<NamespacePath> path) {
    static final Entry NONE = new Entry(Directory.UNREACHABLE, Optional.empty());

    boolean isIn(FeedLog.Feed feed) {
      return path.isPresent() && feed.contains(path.get());
    }

    boolean overlaps(FeedLog.Feed feed) {
      return path.isPresent() && feed.overlaps(path.get());
    }

    Optional<Location> location() {
      return path.map(own ->
          Location.newBuilder()
              .setPath(own.toString())
              .addAllRestrictions(parent.restrictions())
              .build());
    }

    Access access(InodeBody body) {
      InodeBody.Builder access =
          InodeBody.newBuilder()
              .setOwner(body.getOwner())
              .setGroup(body.getGroup())
              .setMode(body.getMode());
      if (body.hasAcl()) {
        access.setAcl(body.getAcl());
      }
      return Access.newBuilder()
          .setDepth(path.map(NamespacePath::depth).orElse(0))
          .setInode(access.build().toByteString())
          .build();
    }

    Directory asDirectory(InodeBody body) {
      List<Access> restrictions = parent.restrictions();
      if (body.hasAcl() || (body.getMode() & LISTABLE_BY_ALL) != LISTABLE_BY_ALL) {
        // A reader needs at least the same rights for a deeper directory, so it replaces an equal
        // one.
        Access own = access(body);
        restrictions = new ArrayList<>(restrictions);
        restrictions.removeIf(above -> above.getInode().equals(own.getInode()));
        restrictions.add(own);
      }
      return new Directory(
          path, restrictions, parent.feeds().stream().filter(this::overlaps).toList());
    }
  }

  private final StoreBatch batch;
  private final FeedLog log;
  private Map<Long, Directory> cache = new HashMap<>();
  private List<FeedLog.Feed> cachedFeeds = List.of();

  FeedDirectories(StoreBatch batch, FeedLog log) {
    this.batch = batch;
    this.log = log;
  }

  /** The directory that holds this key of `children`. */
  Directory parentOf(byte[] key) {
    if (!cachedFeeds.equals(log.feeds()) || cache.size() > MAX_CACHED) {
      cachedFeeds = log.feeds();
      cache = new HashMap<>();
    }
    long id = KeyLayout.parentOf(key);
    Directory cached = cache.get(id);
    return cached != null ? cached : load(id);
  }

  /** Call it after a directory has moved, changed or been removed. */
  void invalidate(long id) {
    // A directory is cached only together with all directories above it.
    if (cache.containsKey(id)) {
      cache = new HashMap<>();
    }
  }

  private Directory load(long directoryId) {
    cache.computeIfAbsent(
        InodeRow.ROOT_PARENT_ID,
        id -> new Directory(Optional.of(NamespacePath.ROOT), List.of(), cachedFeeds));
    Deque<DirectoryRow> missing = new ArrayDeque<>();
    long id = directoryId;
    while (!cache.containsKey(id)) {
      byte[] row = batch.getOften(Family.DIRECTORIES, KeyLayout.id(id));
      if (row == null) {
        return Directory.UNREACHABLE;
      }
      missing.push(DirectoryRow.decode(row));
      id = missing.element().parentId();
    }
    Directory directory = cache.get(id);
    for (DirectoryRow next : missing) {
      byte[] key = KeyLayout.child(next.parentId(), next.name());
      InodeBody body = InodeRow.body(batch.getOften(Family.CHILDREN, key));
      directory = directory.entry(KeyLayout.nameOf(key)).asDirectory(body);
      cache.put(body.getId(), directory);
    }
    return directory;
  }
}
