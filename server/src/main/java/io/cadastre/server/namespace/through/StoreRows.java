package io.cadastre.server.namespace.through;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.record.proto.UpdateInode;
import io.cadastre.server.mount.ContentVersions;
import io.cadastre.server.transaction.EvidenceRule;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Updates rows with a store's times, size and fingerprint, and its ownership if it has any. */
final class StoreRows {
  private StoreRows() {}

  /**
   * Updates a body from the store's status. If the store now has a file in place of a directory, or
   * the reverse, only owner, group, mode and ACL are copied, and the next sync replaces the entry.
   *
   * @param owners whether the store holds owner, group, mode and ACL
   */
  static InodeBody body(InodeBody body, UfsStatus status, boolean owners) {
    InodeBody.Builder changed = body.toBuilder();
    if (isSameKind(body, status)) {
      ContentVersions.setFingerprint(changed, status.fingerprint());
      if (!status.isDirectory()) {
        changed.setMtimeFromStore(true);
      }
      if (!body.getIncomplete() && !status.isDirectory()) {
        changed.setSize(status.size());
      }
    }
    if (owners) {
      InodeAcls.set(changed, status.acl()).setMode(status.mode());
      if (!status.owner().isEmpty()) {
        changed.setOwner(status.owner());
      }
      if (!status.group().isEmpty()) {
        changed.setGroup(status.group());
      }
    }
    return changed.build();
  }

  private static boolean isSameKind(InodeBody body, UfsStatus status) {
    return status.isDirectory() == (body.getKind() == InodeKind.DIRECTORY);
  }

  /** Updates a row from the store's status, and keeps its ctime. */
  static byte[] row(byte[] row, UfsStatus status, boolean owners) {
    InodeBody body = InodeRow.body(row);
    return InodeRow.withBody(
        row,
        isSameKind(body, status) && hasMtime(status)
            ? status.mtimeMillis()
            : InodeRow.mtimeMillis(row),
        InodeRow.ctimeMillis(row),
        body(body, status, owners));
  }

  /** Updates a row from the status of its renamed entry, which may be a copy. */
  static byte[] moved(byte[] row, UfsStatus status, boolean owners) {
    byte[] moved = row(row, status, owners);
    InodeBody old = InodeRow.body(row);
    return old.getContentVersion().isEmpty() || old.getSize() != status.size()
        ? moved
        : InodeRow.withBody(
            moved,
            InodeRow.mtimeMillis(moved),
            InodeRow.ctimeMillis(moved),
            InodeRow.body(moved).toBuilder().setContentVersion(old.getContentVersion()).build());
  }

  private static ByteString moved(ByteString row, Map<Long, UfsStatus> statuses, boolean owners) {
    byte[] bytes = row.toByteArray();
    UfsStatus status = statuses.get(InodeRow.id(bytes));
    return status == null ? row : UnsafeByteOperations.unsafeWrap(moved(bytes, status, owners));
  }

  /** A directory that is only a key prefix has no modification time. */
  private static boolean hasMtime(UfsStatus status) {
    return !status.isDirectory() || !status.fingerprint().isEmpty();
  }

  /**
   * Updates the inodes in planned records from the store's statuses.
   *
   * @param statuses by inode id
   */
  static List<JournalRecord> refreshed(
      List<JournalRecord> records, Map<Long, UfsStatus> statuses, boolean owners) {
    List<JournalRecord> refreshed = new ArrayList<>();
    for (JournalRecord record : records) {
      JournalRecord.Builder changed = record.toBuilder();
      switch (record.getKindCase()) {
        case CREATE_INODE ->
            changed
                .getCreateInodeBuilder()
                .setRow(row(record.getCreateInode().getRow(), statuses, owners));
        case UPDATE_INODE ->
            changed
                .getUpdateInodeBuilder()
                .setRow(row(record.getUpdateInode().getRow(), statuses, owners));
        case RENAME_INODE ->
            changed
                .getRenameInodeBuilder()
                .setRow(moved(record.getRenameInode().getRow(), statuses, owners));
        case CLOSE_INTENT -> {
          continue;
        }
        default -> {
          refreshed.add(record);
          continue;
        }
      }
      refreshed.add(changed.build());
    }
    return refreshed;
  }

  /** What the statuses reveal about the inodes that the planned records update or rename. */
  static List<JournalRecord> evidence(
      AppliedView view,
      UnderFileSystem store,
      List<JournalRecord> planned,
      Map<Long, UfsStatus> statuses) {
    List<JournalRecord> records = new ArrayList<>();
    for (JournalRecord record : planned) {
      UpdateInode update = record.getUpdateInode();
      RenameInode rename = record.getRenameInode();
      if (mayReveal(store, update.getRow(), statuses.get(update.getId()))) {
        records.addAll(
            EvidenceRule.ofLookup(
                view,
                update.getParentId(),
                update.getName().toStringUtf8(),
                update.getRow().toByteArray(),
                statuses.get(update.getId())));
      } else if (mayReveal(store, rename.getRow(), statuses.get(rename.getId()))) {
        records.addAll(
            EvidenceRule.ofLookup(
                view,
                rename.getToParentId(),
                rename.getToName().toStringUtf8(),
                rename.getRow().toByteArray(),
                statuses.get(rename.getId())));
      }
    }
    return records;
  }

  /** The change itself gives a file another ctime, which says nothing about other programs. */
  private static boolean mayReveal(UnderFileSystem store, ByteString row, UfsStatus status) {
    if (status == null) {
      return false;
    }
    String known = InodeRow.body(row.toByteArray()).getFingerprint();
    return status.isDirectory()
        || known.equals(status.fingerprint())
        || !store.isSameContent(known, status.fingerprint());
  }

  private static ByteString row(ByteString row, Map<Long, UfsStatus> statuses, boolean owners) {
    byte[] bytes = row.toByteArray();
    UfsStatus status = statuses.get(InodeRow.id(bytes));
    return status == null ? row : UnsafeByteOperations.unsafeWrap(row(bytes, status, owners));
  }
}
