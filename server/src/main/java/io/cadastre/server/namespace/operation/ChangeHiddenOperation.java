package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.TreeChange;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a recursive change that reaches the excluded entries of one directory, and those
 * below them. It changes all their saved permissions, or fails.
 */
public final class ChangeHiddenOperation implements Operation {
  private static final int MAX_BYTES = JournalWriter.MAX_OPERATION_BYTES * 3 / 4;

  private final NamespacePath path;
  private final TreeChange change;
  private final StoreAccess stores;

  public ChangeHiddenOperation(NamespacePath path, TreeChange change, StoreAccess stores) {
    this.path = path;
    this.change = change;
    this.stores = stores;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrite(path);
  }

  @Override
  public Plan plan(PlanContext context) {
    Resolution directory = context.resolve(path);
    Changes changes = new Changes(context);
    if (directory.isDirectory()) {
      changes.below(path, directory.body());
    }
    return changes.records.isEmpty()
        ? new Plan.Nothing(Done.getDefaultInstance())
        : new Plan.Commit(changes.records, Done.newBuilder().setChanged(true).build());
  }

  private final class Changes {
    final List<JournalRecord> records = new ArrayList<>();
    private final PlanContext context;
    private int bytes;

    Changes(PlanContext context) {
      this.context = context;
    }

    void below(NamespacePath directory, InodeBody body) {
      HiddenRows.forEach(
          context.view(),
          body.getId(),
          (name, saved) -> {
            Permissions.check(
                context.caller(),
                directory,
                InodeAccess.of(body),
                Permissions.READ | Permissions.EXECUTE);
            if (NameStates.fits(directory, name)) {
              NamespacePath entry = directory.child(name);
              InodeBody changed =
                  new ChangeEntryOperation(entry, change, stores)
                      .ofSaved(context.view(), context.caller(), saved);
              if (!changed.equals(saved)) {
                add(Records.hide(body.getId(), name, changed));
              }
              if (saved.getKind() == InodeKind.DIRECTORY) {
                below(entry, changed);
              }
            }
          });
    }

    private void add(JournalRecord record) {
      bytes += record.getSerializedSize();
      if (bytes > MAX_BYTES) {
        throw new MetadataException(
            ErrorCode.TOO_LARGE,
            "Too many excluded entries in "
                + path
                + " have permissions of their own; remove the exclusion, and repeat the change");
      }
      records.add(record);
    }
  }

  @Override
  public String toString() {
    return "change the excluded entries of " + path;
  }
}
