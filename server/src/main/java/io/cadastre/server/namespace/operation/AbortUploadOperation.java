package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.AbortUpload;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Ends the write lease of an upload that will never publish its object. Only the writer can know
 * that, so nothing else ends a lease early, not even a delete of its directory. It needs the rights
 * that beginning the upload needs, and looks up only the key of a private upload.
 */
public final class AbortUploadOperation implements Operation {
  private final NamespacePath path;

  public AbortUploadOperation(AbortUpload request) {
    this.path = NamespacePath.of(request.getPath());
    if (path.isRoot()) {
      throw MetadataException.invalid("path", "expected the path of a file, got the root");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public List<NamespacePath> comparedFirst(Leadership leadership, Caller caller) {
    try (AppliedView view = leadership.view()) {
      return LeaseWriters.isPrivate(view, path) ? List.of(path) : List.of();
    }
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrite(path);
  }

  @Override
  public Plan plan(PlanContext context) {
    Resolution file = context.resolve(path);
    if (file.exists()) {
      DeleteOperation.checkMayRemove(context, path, file.parent(), file.body());
    } else {
      List<DirectoryEntry> above = file.directories();
      Permissions.check(
          context.caller(),
          path.ancestor(above.size() - 1),
          above.get(above.size() - 1).access(),
          Permissions.WRITE | Permissions.EXECUTE);
    }
    List<JournalRecord> records = WriteLeases.abort(context.view(), path, context.caller());
    return records.isEmpty()
        ? new Plan.Nothing(Done.getDefaultInstance())
        : new Plan.Commit(records, Done.newBuilder().setChanged(true).build());
  }
}
