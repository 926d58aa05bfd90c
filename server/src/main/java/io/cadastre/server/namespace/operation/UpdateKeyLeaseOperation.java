package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.LeaseRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.KeyLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Renews or ends a key lease of the caller. Ending a lease that has already ended changes nothing.
 *
 * <p>The delete of a marker is how an S3 client removes a directory. So if the bucket then lacks a
 * directory whose permissions a user has chosen, the namespace stops keeping it.
 */
final class UpdateKeyLeaseOperation implements Operation {
  private final WriteKeys request;
  private final StoreAccess stores;
  private final boolean ends;

  /** The directories that the lease has removed from the bucket; null before their lookup. */
  private volatile List<NamespacePath> removed;

  UpdateKeyLeaseOperation(WriteKeys request, StoreAccess stores) {
    this.stores = stores;
    this.request = request;
    this.ends = request.getStep() == WriteKeys.Step.END;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  /** Entries that must belong to the writer are loaded while the lease still names the writer. */
  @Override
  public List<NamespacePath> comparedFirst(Leadership leadership, Caller caller) {
    try (AppliedView view = leadership.view()) {
      return endingPaths(own(view, caller).filter(PutKeyLease::getClaims));
    }
  }

  @Override
  public LockRequest locks(AppliedView view) {
    LockRequest locks =
        KeyWrites.locks(request, endingPaths(KeyLeases.find(view, request.getLeaseId())));
    return removed == null || removed.isEmpty() ? locks : locks.and(LockRequest.forWrites(removed));
  }

  private List<NamespacePath> endingPaths(Optional<PutKeyLease> lease) {
    return ends && lease.isPresent() ? List.copyOf(LeaseRows.paths(lease.get())) : List.of();
  }

  private Optional<PutKeyLease> own(AppliedView view, Caller caller) {
    return KeyLeases.find(view, request.getLeaseId())
        .filter(lease -> lease.getUser().equals(caller.user()));
  }

  @Override
  public Plan plan(PlanContext context) {
    AppliedView view = context.view();
    Optional<PutKeyLease> lease = own(view, context.caller());
    if (ends) {
      return lease.map(held -> end(context, held)).orElseGet(() -> KeyWrites.commit(List.of()));
    }
    KeyWrites.checkWritable(view, KeyPath.mountOf(view, request.getMount()));
    if (lease.isEmpty()) {
      throw new MetadataException(
          ErrorCode.FILE_STATE, "The write lease has ended; abort the write, and begin it again");
    }
    return KeyWrites.commit(
        List.of(
            Records.keyLease(
                lease.get().toBuilder().setRenewedMillis(context.nowMillis()).build())));
  }

  private Plan end(PlanContext context, PutKeyLease lease) {
    List<Resolution> kept = keptDirectories(context, lease);
    if (removed == null && !kept.isEmpty()) {
      return new Plan.Inspect(
          stores.inspectAbsence(
              context.view().mounts().byId(lease.getMountId()).orElseThrow(),
              kept.stream().map(Resolution::path).toList(),
              absent -> removed = absent));
    }
    context.keys().written(KeyLeases.changedPaths(lease));
    List<JournalRecord> records = new ArrayList<>(KeyLeases.end(context.view(), lease));
    for (Resolution directory : kept) {
      if (removed.contains(directory.path())) {
        byte[] row = directory.row();
        InodeBody body = directory.body().toBuilder().clearOwnershipSet().build();
        records.add(
            Records.update(
                directory.parentId(),
                directory.path().name(),
                directory.id(),
                InodeRow.withBody(row, InodeRow.mtimeMillis(row), context.nowMillis(), body)));
      }
    }
    return KeyWrites.commit(records);
  }

  /** The directories with chosen permissions whose markers the lease deletes, if the caller may. */
  private static List<Resolution> keptDirectories(PlanContext context, PutKeyLease lease) {
    Optional<MountPoint> mount =
        context.view().mounts().byId(lease.getMountId()).filter(on -> !on.inactive());
    if (!lease.getDeletes() || mount.isEmpty()) {
      return List.of();
    }
    return LeaseRows.paths(lease).stream()
        .filter(KeyPath::isMarker)
        .map(NamespacePath::parent)
        .filter(path -> !context.view().mounts().isMountPointOrAbove(path))
        .flatMap(path -> removable(context, path).stream())
        .filter(directory -> directory.body().getOwnershipSet())
        .toList();
  }

  private static Optional<Resolution> removable(PlanContext context, NamespacePath path) {
    try {
      Resolution entry = context.resolve(path);
      if (entry.isDirectory()) {
        DeleteOperation.checkMayRemove(context, path, entry.parent(), entry.body());
      }
      return Optional.of(entry).filter(Resolution::isDirectory);
    } catch (MetadataException refused) {
      // The lease ends all the same.
      return Optional.empty();
    }
  }

  @Override
  public boolean runsWhileReadOnly() {
    return ends;
  }
}
