package io.cadastre.server.namespace;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.mount.MountFreshness;
import io.cadastre.server.mount.NameStates;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.Optional;

/**
 * The sync of a status whose caller is about to read the file from its store. On an exact path, the
 * caller's own request can replace the master's lookup. A client cannot decide that, because it
 * does not know which paths are exact.
 *
 * @param unverifiedUri the location that the caller must verify; empty if the master does
 */
record StatusSync(SyncOptions options, String unverifiedUri) {
  static boolean isRequested(GetStatus request) {
    return request.getCallerVerifies() || request.getConfirmAbsence();
  }

  /** Sends no request to a store. The view may be older than that of the read. */
  static StatusSync of(AppliedView view, SyncRules rules, NamespacePath path, GetStatus request) {
    SyncOptions options = request.getSync();
    Optional<MountResolution> found = view.mounts().resolve(path);
    if (found.isEmpty()) {
      return new StatusSync(options, "");
    }
    MountPoint mount = found.get().mount();
    Optional<Resolution> target = rules.resolve(view, path);
    if (request.getCallerVerifies()
        && mount.isBucket()
        && !mount.inactive()
        && target.filter(StatusSync::mayBeObject).isPresent()
        && rules.choices().choice(view, mount, path, options).isExact()
        && !NameStates.of(mount).excludes(found.get().relativePath())) {
      SyncOptions loaded =
          options.toBuilder()
              .setIntervalMillis(MountFreshness.UNLIMITED)
              .setLoadType(LoadType.NEVER)
              .clearFreshTables()
              .build();
      return new StatusSync(loaded, found.get().storeUri());
    }
    if (request.getConfirmAbsence() && target.filter(Resolution::exists).isEmpty()) {
      options = options.toBuilder().setIntervalMillis(MountFreshness.EXACT).build();
    }
    return new StatusSync(options, "");
  }

  private static boolean mayBeObject(Resolution target) {
    return !target.exists() || (!target.isDirectory() && !target.body().getIncomplete());
  }

  boolean isUnverified() {
    return !unverifiedUri.isEmpty();
  }

  /** Marks an absence that the store has not confirmed. */
  MetadataException unverified(Throwable failure) {
    MetadataException error = MetadataExceptions.unwrap(failure);
    return error.code() == ErrorCode.NOT_FOUND
        ? error.with(ErrorInfos.UNLOADED, unverifiedUri)
        : error;
  }
}
