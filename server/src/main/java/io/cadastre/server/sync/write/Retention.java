package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.RetainedAttributes;
import java.util.List;
import java.util.Optional;

/**
 * Retains what users have chosen for an entry and its subtree, before a sync deletes them. So
 * deleting a name in the store and writing it again keeps its attributes, as overwriting it does.
 * An entry that has only inherited its permissions gets no row. Used once, under the entry's lock.
 */
final class Retention {
  /** The mode of a loaded file on a mount that does not inherit. */
  private static final int FILE_MODE = 0644;

  private final SyncContext context;
  private final AppliedView view;
  private final Pending removal;
  private final boolean storeHasOwners;
  private final boolean inherits;
  private final long nowMillis;
  private final EarlyRecords records;

  private Retention(SyncContext context, AppliedView view, Pending removal) {
    this.context = context;
    this.view = view;
    this.removal = removal;
    this.storeHasOwners = DecisionRecords.holds(removal).ownership();
    this.inherits = LoadedOwnership.isInherited(removal.directory().mount());
    this.nowMillis = context.leadership().clock().millis();
    this.records = new EarlyRecords(context.leadership());
  }

  /**
   * Returns the last records, which go before the removal. Earlier ones are journaled already.
   *
   * @param entry its body in the namespace, or its saved permissions if it was excluded
   */
  static List<JournalRecord> of(
      SyncContext context, AppliedView view, Pending removal, InodeBody entry) {
    Retention retention = new Retention(context, view, removal);
    retention.visit(storePathOf(removal), entry, retention.loadedInto(removal.directory()));
    return retention.records.rest();
  }

  /** What was retained for the name of a new entry. */
  static Optional<RetainedRows.Row> find(AppliedView view, Pending create, boolean directory) {
    if (!view.hasRetained()) {
      return Optional.empty();
    }
    RetainedRows.Name name =
        RetainedRows.Name.of(create.directory().mount().mountId(), storePathOf(create), directory);
    return RetainedRows.find(view, name).map(body -> new RetainedRows.Row(name, body));
  }

  /** Gives a new entry its retained attributes. */
  static InodeBody restored(InodeBody loaded, InodeBody retained) {
    InodeBody.Builder body = loaded.toBuilder().addAllXattrs(retained.getXattrsList());
    return RetainedAttributes.hasPermissions(retained)
        ? SavedPermissions.permissions(body, retained)
        : body.build();
  }

  /** Whether some users may not read an entry. */
  static boolean isPrivate(InodeBody body) {
    return (body.getMode() & Permissions.READ) == 0;
  }

  private static String storePathOf(Pending pending) {
    String directory = pending.directory().storePath();
    return (directory.isEmpty() ? "" : directory + "/") + pending.decision().name();
  }

  /** The permissions that a sync gives to a new file of a directory. */
  private LoadedOwnership loadedInto(SyncTarget directory) {
    NamespacePath source = inherits ? directory.path() : directory.mount().path();
    InodeAccess access = InodeAccess.of(context.freshness().rules().require(view, source).body());
    return inherits
        ? LoadedOwnership.inherited(access, false)
        : LoadedOwnership.ofMountPoint(access, FILE_MODE);
  }

  /**
   * @param loaded the permissions that a sync would give to a file at this path
   */
  private void visit(String storePath, InodeBody entry, LoadedOwnership loaded) {
    boolean directory = entry.getKind() == InodeKind.DIRECTORY;
    // A file can also be private because its writer has requested that mode.
    boolean keepsPermissions =
        !storeHasOwners
            && (entry.getOwnershipSet()
                || (!directory && isPrivate(entry) && !loaded.matches(entry)));
    RetainedRows.Name name =
        RetainedRows.Name.of(removal.directory().mount().mountId(), storePath, directory);
    if (keepsPermissions || entry.getXattrsCount() > 0) {
      InodeBody.Builder row =
          InodeBody.newBuilder()
              .setKind(entry.getKind())
              .setCreatedMillis(nowMillis)
              .addAllXattrs(entry.getXattrsList());
      records.add(
          RetainedRows.put(
              name, keepsPermissions ? SavedPermissions.permissions(row, entry) : row.build()));
    } else if (RetainedRows.find(view, name).isPresent()) {
      // A user has created the name again, and that newer entry has no choices.
      records.add(RetainedRows.drop(name));
    }
    if (directory) {
      visitEntries(
          storePath,
          entry.getId(),
          inherits ? LoadedOwnership.inherited(InodeAccess.of(entry), false) : loaded);
    }
  }

  private void visitEntries(String storePath, long directoryId, LoadedOwnership loaded) {
    HiddenRows.forEach(
        view, directoryId, (name, hidden) -> visit(storePath + "/" + name, hidden, loaded));
    try (RowCursor rows = view.children(directoryId)) {
      for (; rows.valid(); rows.next()) {
        visit(storePath + "/" + KeyLayout.nameOf(rows.key()), InodeRow.body(rows.value()), loaded);
      }
    }
  }
}
