package io.cadastre.server.namespace.through;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.server.transaction.Invalidations;
import io.cadastre.server.transaction.StoreCall;
import java.util.ArrayList;
import java.util.List;

/**
 * Plans the records of a rename that has left entries on both sides. A bucket holds no owners or
 * modes, so a sync would load the second side with defaults, and open a private directory.
 *
 * <p>The inodes therefore stay with the complete side. The other side gets one new inode with the
 * same owner, group and mode, and the next access loads its entries. They lose their own modes, so
 * only the owner may enter if some directory among them was not public.
 */
final class RenameLeftovers {
  static final String DESTINATION_IS_COMPLETE =
      ". The destination is complete; delete what is left of the source";

  private static final int OWNER_ONLY = 07700;

  private RenameLeftovers() {}

  /** Returns the rename's effect, followed by the records for what is left at its source. */
  static List<JournalRecord> atSource(StoreCall call, List<JournalRecord> effect) {
    RenameInode rename = RenameLook.record(effect);
    List<JournalRecord> records = new ArrayList<>(effect);
    try (AppliedView view = call.view()) {
      records.addAll(leftover(call, view, rename, rename.getFromParentId(), rename.getFromName()));
      records.addAll(Invalidations.afterSteps(view, effect));
    }
    return records;
  }

  /** Returns the records for copies that are left at a destination that was free. */
  static List<JournalRecord> atDestination(StoreCall call, List<JournalRecord> effect) {
    RenameInode rename = RenameLook.record(effect);
    try (AppliedView view = call.view()) {
      return leftover(call, view, rename, rename.getToParentId(), rename.getToName());
    }
  }

  private static List<JournalRecord> leftover(
      StoreCall call, AppliedView view, RenameInode rename, long parentId, ByteString name) {
    byte[] row = rename.getRow().toByteArray();
    boolean directory = InodeRow.isDirectory(row);
    InodeBody.Builder body =
        InodeRow.body(row).toBuilder().setId(call.leadership().ids().next()).setIncomplete(false);
    if (directory && (!view.hasTotals() || view.totals(rename.getId()).closedDirectories() > 0)) {
      body.setMode(body.getMode() & OWNER_ONLY);
    }
    long now = call.leadership().clock().millis();
    JournalRecord create =
        Records.create(
            parentId,
            name.toStringUtf8(),
            InodeRow.encode(InodeRow.mtimeMillis(row), now, body.build()),
            now);
    List<JournalRecord> records = new ArrayList<>(List.of(create));
    if (directory) {
      records.add(Invalidations.ofDirectory(view, body.getId()));
      // A recursive read whose sync began earlier must not show it as empty.
      records.addAll(Invalidations.ofArrival(view, parentId, name.toStringUtf8()));
    }
    return records;
  }
}
