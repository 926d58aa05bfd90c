package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.WriteKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.sync.keys.KeyPath;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.access.PathLists;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.effects.KeyLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.List;

/** Creates the operation for each step of {@link WriteKeys}, and holds what the steps share. */
public final class KeyWrites {
  private KeyWrites() {}

  public static Operation operation(WriteKeys request, PathResolver resolver, StoreAccess stores) {
    return switch (request.getStep()) {
      case BEGIN -> new BeginKeyLeaseOperation(withKeys(request), resolver);
      case RENEW, END -> new UpdateKeyLeaseOperation(request, stores);
      case REFRESH -> new RefreshKeysOperation(withKeys(request));
      default -> throw MetadataException.invalid("step", "must be BEGIN, RENEW, END or REFRESH");
    };
  }

  private static WriteKeys withKeys(WriteKeys request) {
    if (request.getKeysCount() == 0 || request.getKeysCount() > KeyLimits.MAX_KEYS) {
      throw MetadataException.invalid(
          "keys", "must have from 1 to " + KeyLimits.MAX_KEYS + " keys");
    }
    PathLists.checkDepth(request.getKeysList());
    return request;
  }

  /**
   * Refuses a mount whose keys cannot be leased.
   *
   * @throws MetadataException READ_ONLY, UNSUPPORTED or UNAVAILABLE
   */
  public static void checkWritable(AppliedView view, MountPoint mount) {
    MountRules.writable(view.mounts(), mount.path());
    if (!KeyLeases.areChangesRecorded(view, mount)) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "The leader has not reached the store of " + mount.path() + " yet");
    }
  }

  static List<KeyPath> places(AppliedView view, WriteKeys request) {
    MountPoint mount = KeyPath.mountOf(view, request.getMount());
    return request.getKeysList().stream()
        .flatMap(key -> KeyPath.of(view, mount, key).stream())
        .toList();
  }

  /** The shared locks wait for renames and deletes of the paths, and admit other writers. */
  static LockRequest locks(WriteKeys request, List<NamespacePath> paths) {
    return LockRequest.nameLock("key-lease-" + request.getLeaseId()).withAllShared(paths);
  }

  static Plan commit(List<JournalRecord> records) {
    return records.isEmpty()
        ? new Plan.Nothing(Done.getDefaultInstance())
        : new Plan.Commit(records, Done.newBuilder().setChanged(true).build());
  }
}
