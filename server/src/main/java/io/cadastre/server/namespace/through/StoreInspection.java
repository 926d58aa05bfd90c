package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.namespace.operation.RemovalRule;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Applies the {@link RemovalRule} to a subtree as its store lists it, depth first. A slice reads
 * one page. Each level holds the subdirectories of one page, and its listing if more pages follow.
 */
final class StoreInspection implements Inspection {
  /** A directory whose entries are being read. */
  private static final class Level {
    final NamespacePath path;
    final String storePath;
    final InodeAccess access;
    final Deque<UfsStatus> subdirectories = new ArrayDeque<>();

    /** Null before the first page and after the last. */
    UfsListing listing;

    boolean listed;

    Level(NamespacePath path, String storePath, UfsStatus status) {
      this.path = path;
      this.storePath = storePath;
      this.access = accessOf(status);
    }

    void close() {
      listed = true;
      if (listing != null) {
        listing.close();
        listing = null;
      }
    }
  }

  private final MountedFileSystems mounted;
  private final MountResolution top;
  private final NamespacePath topPath;
  private final RemovalRule rule;
  private final Deque<Level> levels = new ArrayDeque<>();
  private long entries;

  StoreInspection(
      MountedFileSystems mounted, MountResolution top, NamespacePath topPath, RemovalRule rule) {
    this.mounted = mounted;
    this.top = top;
    this.topPath = topPath;
    this.rule = rule;
  }

  @Override
  public long mountId() {
    return top.mount().mountId();
  }

  @Override
  public long entries() {
    return entries;
  }

  @Override
  public boolean advance(Leadership leadership) {
    UnderFileSystem store = mounted.of(top.mount()).store();
    try {
      if (levels.isEmpty()) {
        store
            .status(top.relativePath(), mounted.deadline())
            .orThrow()
            .filter(UfsStatus::isDirectory)
            .ifPresent(status -> levels.push(new Level(topPath, top.relativePath(), status)));
      } else {
        readPage(store, levels.element());
      }
    } catch (UfsException e) {
      throw e.kind() == Kind.REPLACED || e.kind() == Kind.NOT_A_DIRECTORY
          ? new MetadataException(ErrorCode.STORE_UNAVAILABLE, e.getMessage(), e)
          : FencedStore.error(e);
    }
    return !findNextPage();
  }

  /** Makes the directory with the next page the deepest level; false if none is left. */
  private boolean findNextPage() {
    for (Level level = levels.peek(); level != null; level = levels.peek()) {
      UfsStatus next = level.subdirectories.poll();
      if (next != null) {
        NamespacePath path = RemovalRule.pathOf(level.path, next.name());
        levels.push(new Level(path, UfsPath.child(level.storePath, next.name()), next));
      } else if (level.listed) {
        levels.pop();
      } else {
        return true;
      }
    }
    return false;
  }

  private void readPage(UnderFileSystem store, Level level) {
    UfsListing.Page page;
    try {
      if (level.listing == null) {
        level.listing = store.list(level.storePath, null, mounted.deadline());
      }
      page = level.listing.next(mounted.deadline());
    } catch (UfsException e) {
      if (e.kind() != Kind.ABSENT) {
        throw e;
      }
      level.close();
      return;
    }
    if (page.last()) {
      level.close();
    }
    if (!page.entries().isEmpty() || !page.unreadable().isEmpty()) {
      rule.checkDirectory(level.path, level.access);
    }
    page.entries().forEach(entry -> check(level, entry));
    page.unreadable().forEach(entry -> check(store, level, entry));
  }

  private void check(Level level, UfsStatus entry) {
    entries++;
    if (rule.checksEntries(level.access)) {
      rule.checkEntry(level.path, level.access, entry.name(), accessOf(entry));
    }
    if (entry.isDirectory()) {
      level.subdirectories.add(entry);
    }
  }

  /** Only a special file passes, and only if its owner does not matter. */
  private void check(UnderFileSystem store, Level level, UnreadableEntry entry) {
    entries++;
    if (rule.checksEntries(level.access) || !isSpecialFile(store, level, entry)) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: the permissions of an entry cannot be read ("
                  + entry.reason()
                  + "); delete it in the store, or ask a superuser: "
                  + level.path
                  + "/"
                  + entry.name())
          .with("user", rule.caller().user());
    }
  }

  private boolean isSpecialFile(UnderFileSystem store, Level level, UnreadableEntry entry) {
    return entry.exact()
        && store.status(UfsPath.child(level.storePath, entry.name()), mounted.deadline())
            instanceof StoreLookup.Unknown unknown
        && unknown.cause().kind() == Kind.UNSUPPORTED;
  }

  private static InodeAccess accessOf(UfsStatus status) {
    return InodeAccess.of(StoreRows.withOwnership(InodeBody.newBuilder(), status));
  }

  @Override
  public void release() {
    levels.forEach(Level::close);
  }
}
