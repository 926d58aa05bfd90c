package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoredAnswers;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Completes a file. Its size comes from the caller outside mounts, and from the store on a mount.
 * With {@code opened}, it only records which file of the store is the writer's.
 */
public final class CompleteFileOperation implements Operation {
  /** The errors of a writer whose entry was removed or replaced. */
  private static final Set<ErrorCode> OVERTAKEN =
      Set.of(ErrorCode.INODE_CHANGED, ErrorCode.NOT_FOUND, ErrorCode.NOT_A_FILE);

  private final NamespacePath path;
  private final CompleteFile request;
  private final StoreAccess stores;

  public CompleteFileOperation(CompleteFile request, StoreAccess stores) {
    this.path = NamespacePath.of(request.getPath());
    this.request = request;
    this.stores = stores;
    if (request.hasSize() && request.getSize() < 0) {
      throw MetadataException.invalid("size", "expected 0 or more bytes, got " + request.getSize());
    }
    if (request.hasMode()) {
      throw MetadataException.invalid(
          "mode", "requires overwrite; without it the file keeps its mode");
    }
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
    Resolution file = context.resolve(path);
    try {
      return complete(context, file);
    } catch (MetadataException e) {
      if (!OVERTAKEN.contains(e.code()) || request.getInodeId() == 0 || !file.parentExists()) {
        throw e;
      }
      return refuseOvertaken(context, file, e);
    }
  }

  /**
   * In an object store, the writer has already published its bytes, even if the entry now belongs
   * to another writer. The refusal therefore invalidates the path, here and in clusters that share
   * the store.
   */
  private Plan refuseOvertaken(PlanContext context, Resolution file, MetadataException refusal) {
    MountResolution mount =
        context
            .view()
            .mounts()
            .resolve(path)
            .filter(found -> found.mount().writable() && stores.isObjectStore(found))
            .orElseThrow(() -> refusal);
    return new Plan.Commit(
        WriteLeases.overtaken(context.view(), mount, file), StoredAnswers.of(refusal));
  }

  private Plan complete(PlanContext context, Resolution file) {
    InodeBody body = file.body();
    if (body.getKind() != InodeKind.FILE) {
      throw new MetadataException(ErrorCode.NOT_A_FILE, "Not a file: " + path);
    }
    InodeConditions.checkId(request.getInodeId(), body.getId(), path);
    // As with open(2), the creator may write a file whose mode is read-only.
    if (!context.caller().user().equals(body.getOwner())) {
      Permissions.check(context.caller(), path, InodeAccess.of(body), Permissions.WRITE);
    }
    if (!body.getIncomplete() && !body.getCompletedBySync() && !body.getAbandoned()) {
      throw new MetadataException(ErrorCode.FILE_STATE, "The file is already complete: " + path);
    }
    Optional<MountResolution> mount = MountRules.writable(context.view().mounts(), path);
    if (request.getOpened()) {
      return mount
          .filter(
              on -> body.getIncomplete() && body.getContentId() == 0 && !stores.isObjectStore(on))
          .<Plan>map(on -> new Plan.ThroughStore(stores.noteOpened(on, file)))
          .orElseGet(() -> new Plan.Nothing(Done.newBuilder().setInodeId(body.getId()).build()));
    }
    if (mount.isPresent()) {
      if (request.hasSize()) {
        throw MetadataException.invalid("size", "on a mount the size is taken from the store");
      }
      return new Plan.ThroughStore(stores.complete(context, mount.get(), file));
    }
    InodeBody completed =
        body.toBuilder()
            .setIncomplete(false)
            .clearCompletedBySync()
            .setSize(request.getSize())
            .build();
    byte[] row = InodeRow.withBody(file.row(), context.nowMillis(), context.nowMillis(), completed);
    return new Plan.Commit(
        List.of(Records.update(file.parentId(), path.name(), body.getId(), row)),
        Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }
}
