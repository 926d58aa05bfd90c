package io.cadastre.server.namespace;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.GetStatus.Verifies;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.effects.WriteLeases;

/**
 * The sync of a status whose caller is about to read the file from its store. On an exact path, the
 * caller's own request can replace the master's lookup. A client cannot decide that, because it
 * does not know which paths are exact.
 *
 * @param exact whether no read of the path is answered from a cache
 * @param unverifiedUri the location that the caller must verify; empty if the master does
 */
record StatusSync(SyncOptions options, boolean exact, String unverifiedUri) {
  static boolean isRequested(GetStatus request) {
    return request.getVerifies() != Verifies.NOTHING || request.getConfirmAbsence();
  }

  /** Sends no request to a store. The view may be older than that of the read. */
  static StatusSync of(AppliedView view, SyncRules rules, NamespacePath path, GetStatus request) {
    SyncOptions options = request.getSync();
    Read read = rules.read(view, new Query(path, SyncDepth.SELF, options)).orElse(null);
    if (read == null) {
      return new StatusSync(options, false, "");
    }
    boolean exact = read.interval() == MountFreshness.EXACT;
    if (exact && isVerified(read, request.getVerifies()) && !WriteLeases.isHeld(view, path)) {
      // If a known object has gone by the time of the read, ALWAYS makes the master look it up.
      LoadType load =
          request.getVerifies() == Verifies.ANY_OBJECT ? LoadType.NEVER : LoadType.ALWAYS;
      SyncOptions loaded =
          options.toBuilder()
              .setIntervalMillis(MountFreshness.UNLIMITED)
              .setLoadType(load)
              .clearFreshTables()
              .clearReadsSplit()
              .clearScope()
              .build();
      return new StatusSync(loaded, true, read.mount().storeUri());
    }
    if (request.getConfirmAbsence() && !read.exists()) {
      options = options.toBuilder().setIntervalMillis(MountFreshness.EXACT).build();
    }
    return new StatusSync(options, exact, "");
  }

  /** Other stores have owners, and only a sync shows whether the caller may still reach a file. */
  private static boolean isVerified(Read read, Verifies verifies) {
    MountPoint mount = read.mount().mount();
    if (verifies == Verifies.NOTHING
        || !mount.isBucket()
        || mount.inactive()
        || read.target() == null
        || NameStates.of(mount).excludes(read.mount().relativePath())) {
      return false;
    }
    return read.exists()
        ? !read.isDirectory() && !read.target().body().getIncomplete()
        : verifies == Verifies.ANY_OBJECT;
  }

  /**
   * @param compared whether the call has synced the path
   */
  void describe(ServedAt.Builder served, boolean compared) {
    served.setExact(exact).setCompared(compared).setUnverified(isUnverified() && !compared);
  }

  private boolean isUnverified() {
    return !unverifiedUri.isEmpty();
  }

  /** Whether a read without a sync has met a file that the store may have replaced. */
  boolean needsSync(Throwable failure) {
    return isUnverified() && MetadataExceptions.unwrap(failure).code() == ErrorCode.NOT_A_DIRECTORY;
  }

  StatusSync withSync(GetStatus request) {
    return new StatusSync(request.getSync(), exact, "");
  }

  /** Marks an absence that the store has not confirmed. */
  MetadataException error(Throwable failure) {
    MetadataException error = MetadataExceptions.unwrap(failure);
    return error.code() == ErrorCode.NOT_FOUND
            && isUnverified()
            && options.getLoadType() == LoadType.NEVER
        ? error.with(ErrorInfos.UNLOADED, unverifiedUri)
        : error;
  }
}
