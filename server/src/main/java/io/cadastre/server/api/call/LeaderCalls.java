package io.cadastre.server.api.call;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.DiffPage;
import io.cadastre.core.api.proto.DiffRequest;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the master that leads, for somebody who came to this one. Requests name the caller as he has
 * proven to be. Thread-safe.
 */
public interface LeaderCalls {
  /**
   * Makes a call. The answer may be that the master there does not lead any more.
   *
   * @return fails with UNAVAILABLE if it was not sent, and with OUTCOME_UNKNOWN if it may have been
   */
  CompletableFuture<CallResponse> call(CallRequest request);

  /** The members as the leader knows them, and as they have just said; within about a second. */
  CompletableFuture<QuorumInfo> quorum();

  /** Takes the pages of a comparison. */
  interface Pages {
    /**
     * @throws IOException if nobody wants more of them
     */
    void take(DiffPage page) throws IOException;
  }

  /**
   * Compares a path with its store; ends with the last page.
   *
   * @throws MetadataException UNAVAILABLE if the leader cannot be reached, or is lost meanwhile
   * @throws IOException of the taker; the comparison ends then
   */
  void diff(DiffRequest request, Pages taker) throws IOException;
}
