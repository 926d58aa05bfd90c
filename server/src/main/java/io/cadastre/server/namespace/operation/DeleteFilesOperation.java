package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Deletes complete files of a bucket under one intent. If {@link DeleteOperation} would refuse one
 * of them, none is deleted.
 */
public final class DeleteFilesOperation implements Operation {
  private final FileBatch files;
  private final StoreAccess stores;

  public DeleteFilesOperation(FilePaths request, StoreAccess stores) {
    this.files = FileBatch.of(request);
    this.stores = stores;
  }

  /** The store compares each file with its entry anyway. */
  @Override
  public List<NamespacePath> comparedFirst() {
    return files.parents();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrites(files.paths());
  }

  @Override
  public Plan plan(PlanContext context) {
    AppliedView view = context.view();
    MountPoint mount = files.mount(stores, path -> MountRules.writable(view.mounts(), path));
    Map<NamespacePath, String> fingerprints = new LinkedHashMap<>();
    List<JournalRecord> records = new ArrayList<>();
    for (NamespacePath path : files.paths()) {
      Resolution file = context.resolve(path);
      InodeBody body = file.body();
      if (body.getKind() != InodeKind.FILE) {
        throw new MetadataException(ErrorCode.NOT_A_FILE, "Not a file: " + path);
      }
      DeleteOperation.checkMayRemove(context, path, file.parent(), body);
      if (body.getIncomplete() || body.getFingerprint().isEmpty()) {
        throw new MetadataException(
            ErrorCode.FILE_STATE,
            "The file's version is unknown, so it needs a delete of its own: " + path);
      }
      fingerprints.put(path, body.getFingerprint());
      records.addAll(DeleteOperation.removePolicies(view, path));
      records.add(Records.delete(file.parentId(), path.name(), body.getId(), context.nowMillis()));
    }
    return new Plan.ThroughStore(stores.deleteFiles(mount, fingerprints, records));
  }
}
