package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.Effects;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletes a path, like `rm`. One record detaches the root of a subtree of any size, and its
 * contents are reclaimed later. The caller needs permission on the parent, and inside the subtree
 * ({@link SubtreePermission}).
 */
public final class DeleteOperation implements Operation {
  /** The maximum number of policies that one operation moves or removes. */
  static final int MAX_POLICIES = 1_000;

  private final NamespacePath path;
  private final Delete request;
  private final StoreAccess stores;
  private final SubtreePermission subtree;

  public DeleteOperation(Delete request, StoreAccess stores) {
    this.path = NamespacePath.of(request.getPath());
    this.request = request;
    this.stores = stores;
    this.subtree = new SubtreePermission(request, stores);
    if (path.isRoot()) {
      throw MetadataException.invalid("path", "the root cannot be deleted");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return request.getCadastreOnly() ? List.of() : List.of(path);
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrite(path);
  }

  @Override
  public Plan plan(PlanContext context) {
    Resolution target = context.resolve(path);
    InodeBody body = target.body();
    InodeConditions.checkId(request.getInodeId(), body.getId(), path);
    MountRules.holdsNoMount(context.view().mounts(), path);
    DirectoryEntry parent = target.parent();
    checkMayRemove(context, path, parent, body);
    RemovalRule rule = RemovalRule.of(context, path, request);
    rule.checkEntry(path.parent(), parent.access(), path.name(), InodeAccess.of(body));
    boolean directory = body.getKind() == InodeKind.DIRECTORY;
    boolean empty = !directory || isEmpty(context.view(), body.getId());
    if (!empty && !request.getRecursive()) {
      throw MountRules.withExclusions(
          context.view().mounts(),
          path,
          new MetadataException(ErrorCode.NOT_EMPTY, "Directory not empty: " + path));
    }
    Optional<MountResolution> mount =
        request.getCadastreOnly()
            ? Optional.empty()
            : MountRules.writable(context.view().mounts(), path);
    checkContents(body, mount);
    Optional<Inspection> inspection = subtree.check(context, target, mount);
    if (inspection.isPresent()) {
      return new Plan.Inspect(inspection.get());
    }
    if (rule.forgets() && !context.caller().superuser()) {
      LeaseWriters.checkMayForget(context.view(), context.resolver(), path);
    }
    List<JournalRecord> records = removePolicies(context.view(), path);

    long now = context.nowMillis();
    records.add(
        empty
            ? Records.delete(parent.id(), path.name(), body.getId(), now)
            : Records.detach(parent.id(), path.name(), body.getId(), now));
    if (mount.isPresent()) {
      return new Plan.ThroughStore(
          stores.delete(
              context,
              mount.get(),
              target,
              request.getRecursive(),
              request.getUnchecked(),
              records));
    }
    boolean mounted = context.view().mounts().resolve(path).isPresent();
    return new Plan.Commit(
        mounted ? Effects.withoutStore(context.view(), path, records) : records,
        Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }

  /** The store later compares the row's fingerprint with its own, when it deletes the file. */
  private void checkContents(InodeBody body, Optional<MountResolution> mount) {
    String wanted = request.getFingerprint();
    String found = body.getFingerprint();
    if (!wanted.isEmpty()
        && !wanted.equals(found)
        && mount.filter(store -> stores.isSameContent(store, wanted, found)).isEmpty()) {
      throw new MetadataException(
              ErrorCode.INODE_CHANGED,
              "The file has other contents, so it was not deleted: " + path)
          .with("wanted", wanted)
          .with("found", found);
    }
  }

  /**
   * Whether a directory has no entries. Scans, because the stored child count is only
   * informational.
   */
  static boolean isEmpty(AppliedView view, long directoryId) {
    try (RowCursor entries = view.children(directoryId)) {
      return !entries.valid();
    }
  }

  static void checkMayRemove(
      PlanContext context, NamespacePath path, DirectoryEntry parent, InodeBody body) {
    Permissions.check(
        context.caller(), path.parent(), parent.access(), Permissions.WRITE | Permissions.EXECUTE);
    Permissions.checkSticky(context.caller(), path, parent.access(), InodeAccess.of(body));
  }

  /** Returns the records that remove the policies at and below a path. */
  static List<JournalRecord> removePolicies(AppliedView view, NamespacePath path) {
    List<JournalRecord> records = new ArrayList<>();
    for (NamespacePath policy : view.policies().under(path).keySet()) {
      records.add(Records.removePolicy(policy.toString()));
    }
    checkPolicies(records.size(), path);
    return records;
  }

  static void checkPolicies(int count, NamespacePath path) {
    if (count > MAX_POLICIES) {
      throw new MetadataException(
              ErrorCode.TOO_LARGE, "Too many policies are set below the path; unset some first")
          .with("path", path)
          .with("policies", count)
          .with("limit", MAX_POLICIES);
    }
  }
}
