package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountTable;
import io.cadastre.journal.apply.FeedDirectories.Directory;
import io.cadastre.journal.apply.FeedDirectories.Entry;
import io.cadastre.journal.record.proto.FeedChangeRow;
import io.cadastre.journal.record.proto.FeedChangeRow.Access;
import io.cadastre.journal.record.proto.FeedChangeRow.Kind;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.TotalsRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/**
 * Derives the changes of feeds from those of the tree. A feed belongs to a path, so it also records
 * the changes of the directories above that path. Used by the apply thread.
 *
 * <p>The rows are in the state hash, so any change to what this class writes needs a new format
 * level. They hold no times of directories, because those depend on where batches end.
 *
 * <p>A row holds the attributes of the restricted directories above its path, because they may be
 * gone when it is read. The entries of a renamed directory get rows too, because a reader may see
 * only the destination. If one log entry derives more than 64 MB, the feed discards its rows, and
 * its readers list again.
 */
final class FeedObserver implements TreeObserver {
  /** Bounds the time for which a rename stops the apply thread. Readers list a larger directory. */
  private static final int MAX_CARRIED_ENTRIES = 10_000;

  private record MovedDirectory(long id, Directory from, Directory to) {}

  private record Removal(long stateIndex, byte[] key, byte[] row) {}

  private final StoreBatch batch;
  private final ClusterState state;
  private final FeedLog log;
  private final FeedDirectories directories;
  private final Supplier<MountTable> mounts;

  /** The last observed one. The commit of an upload removes a file and adds its successor. */
  private Removal removal = new Removal(0, null, null);

  FeedObserver(StoreBatch batch, ClusterState state, FeedLog log, Supplier<MountTable> mounts) {
    this.batch = batch;
    this.state = state;
    this.log = log;
    this.directories = new FeedDirectories(batch, log);
    this.mounts = mounts;
  }

  @Override
  public void added(byte[] key, byte[] row) {
    if (isObserved(key)) {
      Entry entry = entry(key);
      FeedChangeRow.Builder change = change(Kind.CREATED, Entry.NONE, entry, row);
      boolean replaces =
          removal.stateIndex() == state.stateIndex() && Arrays.equals(removal.key(), key);
      append(entry, replaces ? withOld(change, removal.row()) : change);
    }
  }

  @Override
  public void updated(byte[] key, byte[] oldRow, byte[] row) {
    if (isObserved(key)) {
      if (InodeRow.isDirectory(row)) {
        directoryUpdated(entry(key), InodeRow.body(oldRow), row);
      } else {
        fileUpdated(entry(key), oldRow, row);
      }
    }
    invalidate(row);
  }

  private void directoryUpdated(Entry entry, InodeBody old, byte[] row) {
    InodeBody body = InodeRow.body(row);
    Access before = entry.access(old);
    Access after = entry.access(body);
    FeedChangeRow.Builder change =
        change(Kind.CHANGED, Entry.NONE, entry, row).setEntriesOmitted(hasEntries(row));
    if (!before.equals(after)) {
      append(entry, change.setOldAccess(before).setNewAccess(after));
    } else if (!old.getXattrsList().equals(body.getXattrsList())) {
      append(entry, change);
    }
  }

  private void fileUpdated(Entry entry, byte[] oldRow, byte[] row) {
    InodeBody old = InodeRow.body(oldRow);
    InodeBody body = InodeRow.body(row);
    if (!old.equals(body) || InodeRow.mtimeMillis(oldRow) != InodeRow.mtimeMillis(row)) {
      boolean completes =
          FeedRows.summary(old).getIncomplete() && !FeedRows.summary(body).getIncomplete();
      append(
          entry,
          completes
              ? change(Kind.COMPLETED, Entry.NONE, entry, row)
              : withOld(change(Kind.CHANGED, Entry.NONE, entry, row), oldRow));
    }
  }

  private FeedChangeRow.Builder withOld(FeedChangeRow.Builder change, byte[] oldRow) {
    return state.formatLevel < OldLevels.CONTENT_VERSIONS || InodeRow.isDirectory(oldRow)
        ? change
        : change
            .setOldInode(FeedRows.summary(InodeRow.body(oldRow)).toByteString())
            .setOldMtimeMillis(InodeRow.mtimeMillis(oldRow));
  }

  @Override
  public void copied(byte[] key, byte[] oldRow, byte[] row) {}

  @Override
  public void removed(byte[] key, byte[] row) {
    if (isObserved(key)) {
      Entry entry = entry(key);
      append(
          entry, change(Kind.DELETED, entry, Entry.NONE, row).setEntriesOmitted(hasEntries(row)));
      removal = new Removal(state.stateIndex(), key, row);
    }
    invalidate(row);
  }

  @Override
  public void moved(byte[] oldKey, byte[] oldRow, byte[] key, byte[] row) {
    if (isObserved(oldKey) || isObserved(key)) {
      Entry from = entry(oldKey);
      Entry to = entry(key);
      for (FeedLog.Feed feed : log.feeds()) {
        if (from.overlaps(feed) || to.overlaps(feed)) {
          List<FeedChangeRow> carried =
              hasEntries(row) && to.isIn(feed)
                  ? carried(movedDirectory(from, oldRow, to, row))
                  : List.of();
          log.append(
              feed,
              change(Kind.RENAMED, from, to, row)
                  .setEntriesOmitted(hasEntries(row) && carried.isEmpty())
                  .build());
          carried.forEach(change -> log.append(feed, change));
        }
      }
    }
    invalidate(row);
  }

  private static MovedDirectory movedDirectory(Entry from, byte[] oldRow, Entry to, byte[] row) {
    return new MovedDirectory(
        InodeRow.id(row),
        from.asDirectory(InodeRow.body(oldRow)),
        to.asDirectory(InodeRow.body(row)));
  }

  /** A change for each entry below a moved directory, or none if they exceed a limit. */
  private List<FeedChangeRow> carried(MovedDirectory top) {
    TotalsRow totals = TotalsRow.decode(batch.get(Family.TOTALS, KeyLayout.id(top.id())));
    long spareBytes = log.spareBytes();
    if (spareBytes <= 0
        || !state.uncounted.isEmpty()
        || totals.files() + totals.directories() > MAX_CARRIED_ENTRIES) {
      return List.of();
    }
    List<FeedChangeRow> changes = new ArrayList<>();
    Deque<MovedDirectory> pending = new ArrayDeque<>(List.of(top));
    long[] bytes = {0};
    while (!pending.isEmpty() && bytes[0] <= spareBytes) {
      MovedDirectory parent = pending.remove();
      batch.scan(
          Family.CHILDREN,
          KeyLayout.firstChild(parent.id()),
          KeyLayout.afterChildren(parent.id()),
          (key, row) -> {
            String name = KeyLayout.nameOf(key);
            Entry from = parent.from().entry(name);
            Entry to = parent.to().entry(name);
            FeedChangeRow change = change(Kind.CARRIED, from, to, row).build();
            changes.add(change);
            if (InodeRow.isDirectory(row)) {
              pending.add(movedDirectory(from, row, to, row));
            }
            bytes[0] += change.getSerializedSize();
            return bytes[0] <= spareBytes;
          });
    }
    return bytes[0] <= spareBytes ? changes : List.of();
  }

  @Override
  public void flush() {
    log.flush();
  }

  private boolean isObserved(byte[] key) {
    return !log.feeds().isEmpty() && !directories.parentOf(key).feeds().isEmpty();
  }

  private Entry entry(byte[] key) {
    return directories.parentOf(key).entry(KeyLayout.nameOf(key));
  }

  private void invalidate(byte[] row) {
    if (!log.feeds().isEmpty() && InodeRow.isDirectory(row)) {
      directories.invalidate(InodeRow.id(row));
    }
  }

  /** Only for the row of a reported change, whose child count is current. */
  private static boolean hasEntries(byte[] row) {
    return InodeRow.childCount(row) > 0;
  }

  private void append(Entry entry, FeedChangeRow.Builder change) {
    for (FeedLog.Feed feed : entry.parent().feeds()) {
      if (entry.overlaps(feed)) {
        log.append(feed, change.build());
      }
    }
  }

  private FeedChangeRow.Builder change(Kind kind, Entry from, Entry to, byte[] row) {
    FeedChangeRow.Builder change =
        FeedChangeRow.newBuilder()
            .setStateIndex(state.stateIndex())
            .setKind(kind)
            .setInode(FeedRows.summary(InodeRow.body(row)).toByteString())
            .setMtimeMillis(InodeRow.isDirectory(row) ? 0 : InodeRow.mtimeMillis(row));
    from.location().ifPresent(change::setFrom);
    to.location().ifPresent(change::setTo);
    to.path()
        .or(from::path)
        .flatMap(mounts.get()::resolve)
        .ifPresent(found -> change.setMountId(found.mount().mountId()));
    return change;
  }
}
