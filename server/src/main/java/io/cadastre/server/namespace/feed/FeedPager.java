package io.cadastre.server.namespace.feed;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.api.proto.ReadFeed;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedChangeRow;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.access.Caller;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Builds one page of a feed from one view. It first delivers the stored changes. Only when the
 * reader has reached the view's state does it continue the pending listings, so a listed entry
 * includes exactly the changes that the reader has passed. Used by one thread.
 *
 * <p>A reader's first listing must survive restarts, so it cannot hold a view. Instead, a position
 * holds a sequence number and the ranges of paths that the reader has yet to receive. The same
 * ranges deliver a moved directory that was too large for rows, and one that a change of
 * permissions has opened.
 */
public final class FeedPager {
  private static final int DEFAULT_CHANGES = 1_000;

  /** Also bounds the rows that a page reads, because the reader may see few of them. */
  private static final int MAX_CHANGES = 10_000;

  private static final int MAX_BYTES = 512 << 10;

  private final AppliedView view;
  private final ReadFeed request;
  private final FeedCursor cursor;
  private final FeedAccess access;
  private final ContentVersions versions;
  private final int limit;
  private final FeedPage.Builder page = FeedPage.newBuilder();
  private int bytes;

  /** Checks the request, the caller's permissions and the position. */
  public FeedPager(AppliedView view, ReadFeed request, Caller caller, ContentVersions versions) {
    if (request.getLimit() < 0 || request.getLimit() > MAX_CHANGES) {
      throw MetadataException.invalid("limit", "expected at most " + MAX_CHANGES);
    }
    if (request.getRecent() != 0 && !request.getFrom().equals(FeedStart.NOW)) {
      throw MetadataException.invalid("recent", "can only be combined with from=now");
    }
    this.view = view;
    this.versions = versions;
    this.request = request;
    this.limit = request.getLimit() == 0 ? DEFAULT_CHANGES : request.getLimit();
    this.access = new FeedAccess(view, caller, NamespacePath.of(request.getPath()));
    access.checkWatched();
    this.cursor = FeedCursor.of(view, request);
  }

  /**
   * Whether the page needs no sync of the subtree, because the reader is still working through what
   * is known.
   */
  public boolean isCatchingUp() {
    return FeedStart.isStart(request.getFrom())
        ? request.getRecent() != 0
        : cursor.backlog() > limit || !cursor.listings().isEmpty();
  }

  /** After {@link #read}, the end of the page. */
  public FeedCursor cursor() {
    return cursor;
  }

  public FeedPage.Builder read(Failpoints failpoints) {
    if (FeedStart.isStart(request.getFrom())) {
      checkDirectory();
    }
    if (cursor.backlog() > 0) {
      addChanges();
    }
    if (cursor.backlog() == 0) {
      cursor.listings().removeObsolete();
      while (!isFull() && !cursor.listings().isEmpty()) {
        addExisting();
      }
    } else if (failpoints.skips(Failpoints.Point.FEED_PAGE)) {
      cursor.advance(FeedRows.offset(view, cursor.feed(), cursor.sequence() + 1));
    }
    return page.setPosition(cursor.position())
        .setMore(cursor.backlog() > 0 || !cursor.listings().isEmpty());
  }

  /** A mistyped path would wait forever. The feed's own path is not mistyped. */
  private void checkDirectory() {
    NamespacePath path = cursor.watched();
    List<InodeBody> inodes = FeedAccess.along(view, path);
    if (!FeedAccess.isDirectory(inodes.get(inodes.size() - 1))) {
      throw new MetadataException(
          ErrorCode.NOT_A_DIRECTORY, "Not a directory: " + path.ancestor(inodes.size() - 1));
    }
    if (inodes.size() <= path.depth() && !path.equals(FeedRows.path(cursor.feed()))) {
      throw MetadataException.notFound(path);
    }
  }

  private void addChanges() {
    ChangeTranslator translator = new ChangeTranslator(cursor, access);
    try (RowCursor rows = FeedRows.changesAfter(view, cursor.feed(), cursor.sequence())) {
      for (int read = 0; read < MAX_CHANGES && cursor.backlog() > 0 && !isFull(); read++) {
        long next = cursor.sequence() + 1;
        FeedChangeRow row =
            rows.valid() ? FeedRows.change(rows.value()) : FeedChangeRow.getDefaultInstance();
        if (row.getOffset().getSequence() != next) {
          throw FeedRows.missing(cursor.feed(), next);
        }
        translator.translate(row).ifPresent(change -> addStored(change, row));
        if (cursor.sequence() == next) {
          rows.next();
        }
      }
    }
  }

  private void addStored(FeedChange.Builder change, FeedChangeRow row) {
    view.mounts()
        .resolve(NamespacePath.of(change.getPath()))
        .filter(found -> found.mount().mountId() == row.getMountId())
        .ifPresent(found -> change.setStoreUri(found.storeUri()));
    add(change.setTimeMillis(row.getOffset().getMillis()).setStateIndex(row.getStateIndex()), row);
  }

  private void addExisting() {
    PendingListings listings = cursor.listings();
    try (ExistingEntries entries = new ExistingEntries(view, access, listings.current())) {
      while (!isFull()) {
        Optional<ExistingEntries.Entry> entry = entries.next();
        if (entry.isEmpty() || !listings.advance(entry.get().path())) {
          listings.finishCurrent();
          return;
        }
        add(existing(entry.get()), FeedChangeRow.getDefaultInstance());
      }
    }
  }

  private FeedChange.Builder existing(ExistingEntries.Entry entry) {
    return FeedChange.newBuilder()
        .setKind(FeedChange.Kind.EXISTING)
        .setPath(entry.path().toString())
        .setStoreUri(view.mounts().resolve(entry.path()).map(MountResolution::storeUri).orElse(""))
        .setInode(FeedRows.summary(entry.inode()))
        .setMtimeMillis(entry.mtimeMillis())
        .setTimeMillis(view.clusterMillis())
        .setStateIndex(view.stateIndex());
  }

  /** Sets the content version of a complete file, and whether it is new. */
  private void describeContents(FeedChange.Builder change, FeedChangeRow row) {
    NamespacePath path = NamespacePath.of(change.getPath());
    ByteString version = versions.of(view, path, change.getInode(), change.getMtimeMillis());
    InodeBody old = FeedRows.inode(row.getOldInode());
    boolean known =
        change.getKind() == FeedChange.Kind.RENAMED
            || change.getKind() == FeedChange.Kind.DELETED
            || (isCompleteFile(old)
                && version.equals(versions.of(view, path, old, row.getOldMtimeMillis())));
    change
        .setContentVersion(HexFormat.of().formatHex(version.toByteArray()))
        .setNewContents(!known)
        .getInodeBuilder()
        .clearContentVersion();
  }

  private static boolean isCompleteFile(InodeBody inode) {
    return inode.getKind() == InodeKind.FILE && !inode.getIncomplete();
  }

  private void add(FeedChange.Builder change, FeedChangeRow row) {
    if (isCompleteFile(change.getInode())) {
      describeContents(change, row);
    }
    FeedChange built = change.setPosition(cursor.position()).build();
    bytes += built.getSerializedSize();
    page.addChanges(built);
  }

  private boolean isFull() {
    return page.getChangesCount() >= limit || bytes >= MAX_BYTES;
  }
}
