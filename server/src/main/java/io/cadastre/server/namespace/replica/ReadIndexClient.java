package io.cadastre.server.namespace.replica;

import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import java.util.concurrent.CompletableFuture;

/** The follower's side of follower reads: sends requests to the current leader. Never blocks. */
public interface ReadIndexClient {
  /**
   * Requests the index that this master must apply to see every write acknowledged before this
   * call. At most one request is in flight. The future completes on any thread.
   */
  CompletableFuture<BarrierResponse> barrier();

  /** Requests a sync of a path, if the path is due. */
  CompletableFuture<CompareResponse> compare(CompareRequest request);
}
