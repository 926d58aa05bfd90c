package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.sync.run.SyncContext;
import java.util.List;

/**
 * Saves the permissions of an excluded entry and its subtree in {@link HiddenRows}, before a sync
 * removes their rows. The objects still exist, and their store has no other record of who may read
 * them.
 *
 * <p>Below the excluded entry, a public one needs no row if it would inherit the same permissions
 * again. Used once, under the entry's lock.
 */
final class SavedPermissions {
  private static final int FILE_MODE = 0644;
  private static final int DIRECTORY_MODE = 0755;

  private final SyncContext context;
  private final AppliedView view;
  private final Pending removal;
  private final boolean inherits;
  private final InodeAccess mountPoint;
  private final EarlyRecords records;

  /** A directory on the way. It gets a hidden row when the first entry below it needs one. */
  private final class Level {
    final Level parent;
    final String name;
    final InodeBody body;
    long hiddenId;

    Level(Level parent, String name, InodeBody body) {
      this.parent = parent;
      this.name = name;
      this.body = body;
    }

    /** Saves this entry and the directories above it, once, and returns its hidden id. */
    long save() {
      if (hiddenId == 0) {
        long parentId = parent.save();
        hiddenId = body.getKind() == InodeKind.DIRECTORY ? context.leadership().ids().next() : 0;
        records.add(
            Records.hide(
                parentId,
                name,
                permissions(InodeBody.newBuilder().setKind(body.getKind()).setId(hiddenId), body)));
      }
      return hiddenId;
    }
  }

  SavedPermissions(SyncContext context, AppliedView view, Pending removal) {
    this.context = context;
    this.view = view;
    this.removal = removal;
    this.records = new EarlyRecords(context.leadership());
    this.inherits = LoadedOwnership.isInherited(removal.directory().mount());
    this.mountPoint = InodeAccess.of(bodyOf(removal.directory().mount().path()));
  }

  /**
   * Gives a new entry the permissions that were saved for its name, and a directory also its id.
   */
  static InodeBody restored(AppliedView view, Pending create, InodeBody body) {
    return HiddenRows.find(view, create.directoryId(), create.decision().name())
        .filter(saved -> saved.getKind() == body.getKind())
        .map(saved ->
            permissions(
                body.toBuilder()
                    .setId(saved.getKind() == InodeKind.DIRECTORY ? saved.getId() : body.getId()),
                saved))
        .orElse(body);
  }

  static InodeBody permissions(InodeBody.Builder to, InodeBody from) {
    return to.setOwner(from.getOwner())
        .setGroup(from.getGroup())
        .setMode(from.getMode())
        .setOwnershipSet(from.getOwnershipSet())
        .build();
  }

  private InodeBody bodyOf(NamespacePath directory) {
    return context.freshness().rules().require(view, directory).body();
  }

  /** Returns the last records, which go before the removal. Earlier ones are journaled already. */
  List<JournalRecord> of(byte[] row) {
    String name = removal.decision().name();
    if (HiddenRows.find(view, removal.directoryId(), name).isPresent()) {
      // An earlier attempt was interrupted.
      records.add(Records.dropHidden(removal.directoryId(), name));
    }
    Level directory = new Level(null, "", bodyOf(removal.directory().path()));
    directory.hiddenId = removal.directoryId();
    visit(new Level(directory, name, InodeRow.body(row)));
    return records.rest();
  }

  private void visit(Level entry) {
    // The directory that it would inherit from can get other permissions while it is hidden.
    boolean mayChange = entry.parent.parent == null || !inherits;
    if (mayChange || !isLoadedAgain(entry.body, InodeAccess.of(entry.parent.body))) {
      entry.save();
    }
    if (entry.body.getKind() == InodeKind.DIRECTORY) {
      long id = entry.body.getId();
      try (RowCursor rows = view.children(id)) {
        for (; rows.valid(); rows.next()) {
          visit(new Level(entry, KeyLayout.nameOf(rows.key()), InodeRow.body(rows.value())));
        }
      }
      HiddenRows.forEach(
          view,
          id,
          (name, hidden) -> {
            if (view.get(Family.CHILDREN, KeyLayout.child(id, name)) == null) {
              visit(new Level(entry, name, hidden));
            }
          });
    }
  }

  /** An entry that is not public is saved in any case, because its parent may be opened later. */
  private boolean isLoadedAgain(InodeBody body, InodeAccess parent) {
    boolean directory = body.getKind() == InodeKind.DIRECTORY;
    int storeMode = directory ? DIRECTORY_MODE : FILE_MODE;
    LoadedOwnership loaded =
        inherits
            ? LoadedOwnership.inherited(parent, directory)
            : LoadedOwnership.ofMountPoint(mountPoint, storeMode);
    return loaded.matches(body)
        && !body.getOwnershipSet()
        && (body.getMode() & storeMode) == storeMode;
  }
}
