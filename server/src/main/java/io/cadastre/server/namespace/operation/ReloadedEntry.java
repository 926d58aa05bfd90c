package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;

/**
 * An entry that exists where a restore wants to create one. If a sync loaded it and no call has
 * changed it, it holds nothing but what the store says, and the restore may give it the attributes
 * of the backup.
 *
 * <p>A row does not record its origin, but its times show it: a call that changes an entry raises
 * the entry's ctime, and a call that creates one raises the parent's mtime. Loading does neither.
 * If the times prove nothing, the entry counts as a user's.
 */
final class ReloadedEntry {
  private final byte[] row;
  private final InodeBody body;
  private final long mtimeMillis;
  private final long ctimeMillis;
  private final boolean isDirectory;

  ReloadedEntry(byte[] row) {
    this.row = row;
    this.body = InodeRow.body(row);
    this.mtimeMillis = InodeRow.mtimeMillis(row);
    this.ctimeMillis = InodeRow.ctimeMillis(row);
    this.isDirectory = InodeRow.isDirectory(row);
  }

  /** Whether this is what a sync loaded after the entry of the backup was removed. */
  boolean succeeds(InodeBody past, AppliedView view, long parentId) {
    return body.getCreatedMillis() > past.getCreatedMillis()
        && !past.getIncomplete()
        && isUnchanged()
        && (isFromStore(past) || mtimeOf(view, parentId) < body.getCreatedMillis());
  }

  private boolean isUnchanged() {
    // Adding or removing a child raises both times of a directory.
    return !body.getIncomplete()
        && body.getXattrsCount() == 0
        && (ctimeMillis == body.getCreatedMillis() || (isDirectory && ctimeMillis == mtimeMillis));
  }

  /** No call creates a directory without a time, and a file with the old contents was recovered. */
  private boolean isFromStore(InodeBody past) {
    return isDirectory
        ? !InodeRow.hasMtime(row)
        : body.getFingerprint().equals(past.getFingerprint());
  }

  private static long mtimeOf(AppliedView view, long directoryId) {
    DirectoryRow up = DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(directoryId)));
    return InodeRow.mtimeMillis(
        view.get(Family.CHILDREN, KeyLayout.child(up.parentId(), KeyLayout.text(up.name()))));
  }

  /** The row with the attributes of a restored entry. It keeps its id and its children. */
  byte[] with(RestoredEntry entry) {
    InodeBody restored = entry.getBody().toBuilder().setId(body.getId()).build();
    // Later steps need a directory's mtime to recognize the children that users have created.
    long mtime =
        isDirectory ? Math.max(mtimeMillis, entry.getMtimeMillis()) : entry.getMtimeMillis();
    return InodeRow.withBody(row, mtime, ctimeMillis, restored);
  }
}
