package io.cadastre.server.api.call;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;

/** Refuses a caller that has seen a later epoch of this cluster. Shared by gRPC and HTTP. */
public final class EpochCheck {
  private EpochCheck() {}

  /**
   * Checks the header {@link ClusterEpoch#HEADER} of a request.
   *
   * @throws MetadataException UNAVAILABLE, so that the caller tries another master;
   *     INVALID_ARGUMENT if the header is malformed
   */
  public static void check(String header, ClusterEpoch own) {
    ClusterEpoch seen = ClusterEpoch.parse(header);
    if (seen.excludes(own)) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "This master serves "
              + own.text()
              + ", but the client has seen "
              + seen.text()
              + " of the cluster. Use a master of that epoch; if the recovery was undone, restart"
              + " the client");
    }
  }
}
