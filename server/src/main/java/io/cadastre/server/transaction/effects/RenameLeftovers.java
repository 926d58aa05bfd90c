package io.cadastre.server.transaction.effects;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.RenameInode;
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
  private static final int OWNER_ONLY = 07700;

  private final Effects effects;
  private final RenameInode rename;

  RenameLeftovers(Effects effects, List<JournalRecord> effect) {
    this.effects = effects;
    this.rename =
        effect.stream()
            .filter(JournalRecord::hasRenameInode)
            .findFirst()
            .orElseThrow()
            .getRenameInode();
  }

  List<JournalRecord> atSource() {
    return at(rename.getFromParentId(), rename.getFromName().toStringUtf8());
  }

  List<JournalRecord> atDestination() {
    return at(rename.getToParentId(), rename.getToName().toStringUtf8());
  }

  private List<JournalRecord> at(long parentId, String name) {
    AppliedView view = effects.view();
    byte[] row = rename.getRow().toByteArray();
    boolean directory = InodeRow.isDirectory(row);
    InodeBody.Builder body =
        InodeRow.body(row).toBuilder().setId(effects.ids().getAsLong()).setIncomplete(false);
    // The totals do not count hidden entries.
    if (directory && (view.hasHidden() || view.totals(rename.getId()).closedDirectories() > 0)) {
      body.setMode(body.getMode() & OWNER_ONLY);
    }
    long now = effects.nowMillis();
    List<JournalRecord> records = new ArrayList<>();
    records.add(
        Records.create(
            parentId, name, InodeRow.encode(InodeRow.mtimeMillis(row), now, body.build()), now));
    if (directory) {
      records.add(Invalidations.ofDirectory(view, body.getId()));
      // A recursive read whose sync began earlier must not show it as empty.
      records.addAll(Invalidations.ofArrival(parentId, name));
    }
    return records;
  }
}
