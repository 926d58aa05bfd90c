package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.server.sync.keys.KeyAccess;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.effects.KeyLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/**
 * Checks that the caller may change keys of a bucket, and leases them. Creates no entry and no
 * marker.
 */
final class BeginKeyLeaseOperation implements Operation {
  private final WriteKeys request;
  private final PathResolver resolver;

  BeginKeyLeaseOperation(WriteKeys request, PathResolver resolver) {
    this.request = request;
    this.resolver = resolver;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  /** A caller must not gain an entry of the store just because it is not loaded. */
  @Override
  public List<NamespacePath> comparedFirst(Leadership leadership, Caller caller) {
    try (AppliedView view = leadership.view()) {
      KeyAccess access = new KeyAccess(view, resolver, caller);
      return KeyWrites.places(view, request).stream()
          .filter(access::needsOwnership)
          .map(KeyPath::entry)
          .toList();
    } catch (MetadataException refused) {
      // The plan reports the refusal, unless an earlier attempt has succeeded.
      return List.of();
    }
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return KeyWrites.locks(
        request, KeyWrites.places(view, request).stream().map(KeyPath::entry).toList());
  }

  @Override
  public Plan plan(PlanContext context) {
    AppliedView view = context.view();
    MountPoint mount = KeyPath.mountOf(view, request.getMount());
    KeyWrites.checkWritable(view, mount);
    if (KeyLeases.find(view, request.getLeaseId()).isPresent()) {
      throw MetadataException.invalid("lease_id", "is in use; choose a random number");
    }
    PutKeyLease.Builder lease =
        PutKeyLease.newBuilder()
            .setId(request.getLeaseId())
            .setUser(context.caller().user())
            .setMountId(mount.mountId())
            .setMountPath(mount.path().toString())
            .setDeletes(request.getDeletes())
            .setRenewedMillis(context.nowMillis());
    KeyAccess access = new KeyAccess(view, resolver, context.caller());
    int paths = 0;
    for (KeyPath key : KeyWrites.places(view, request)) {
      access.checkWrite(key);
      if (!request.getDeletes()) {
        MountRules.creatable(view.mounts(), key.isFile() ? key.entry() : key.directory());
      }
      int newDirectories = request.getDeletes() ? 0 : access.missingDirectories(key);
      paths += 1 + newDirectories;
      lease.addPaths(key.entry().relativeTo(mount.path())).addNewDirectories(newDirectories);
      if (!request.getDeletes() && access.needsOwnership(key)) {
        lease.setClaims(true);
      }
    }
    if (paths > KeyLeases.MAX_PATHS) {
      throw new MetadataException(
          ErrorCode.TOO_LARGE,
          "The keys have too many new directories; lease fewer keys at a time");
    }
    return KeyWrites.commit(List.of(Records.keyLease(lease.build())));
  }
}
