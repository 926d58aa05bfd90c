package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.SyncSources;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.access.PathResolver;

/** Creates the operation for one kind of mutation. {@code CallSpecs} declares one for each kind. */
@FunctionalInterface
public interface OperationFactory {
  /** The components that an operation may need. All are thread-safe. */
  record Parts(
      PathResolver resolver,
      StoreAccess stores,
      MountedFileSystems mounted,
      SyncSources syncSources,
      MountFreshness freshness) {}

  /**
   * Creates the operation, and makes the checks that need only the request.
   *
   * @throws MetadataException INVALID_ARGUMENT, INVALID_PATH or TOO_LARGE
   */
  Operation create(CallRequest request, Parts parts);
}
