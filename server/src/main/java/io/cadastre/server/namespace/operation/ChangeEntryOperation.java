package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.SetAttributes;
import io.cadastre.core.inode.ModeChange;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.TreeChange;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * One entry of a recursive change, as if its caller had changed that entry alone. Links, and what
 * is gone by now, are left alone.
 */
public final class ChangeEntryOperation implements Operation {
  private final NamespacePath path;
  private final TreeChange change;
  private final StoreAccess stores;

  public ChangeEntryOperation(NamespacePath path, TreeChange change, StoreAccess stores) {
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
    Resolution entry = context.resolve(path);
    if (!entry.exists() || entry.body().getKind() == InodeKind.SYMLINK) {
      return new Plan.Nothing(Done.getDefaultInstance());
    }
    return new SetAttributesOperation(request(path, change, entry.body()), stores).plan(context);
  }

  /**
   * The saved permissions of an excluded or deleted entry after a change.
   *
   * @throws io.cadastre.core.error.MetadataException PERMISSION_DENIED
   */
  public InodeBody ofSaved(AppliedView view, Caller caller, InodeBody saved) {
    return new SetAttributesOperation(request(path, change, saved), stores)
        .ofSaved(view, caller, saved);
  }

  private static SetAttributes request(NamespacePath path, TreeChange change, InodeBody body) {
    SetAttributes.Builder request = SetAttributes.newBuilder().setPath(path.toString());
    if (!change.getOwner().isEmpty()) {
      request.setOwner(change.getOwner());
    }
    if (!change.getGroup().isEmpty()) {
      request.setGroup(change.getGroup());
    }
    if (!change.getMode().isEmpty()) {
      boolean directory = body.getKind() == InodeKind.DIRECTORY;
      request.setMode(ModeChange.parse(change.getMode()).apply(body.getMode(), directory));
    }
    return request.build();
  }

  @Override
  public String toString() {
    return "change " + path;
  }
}
