package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;

/** Questions to masters of other clusters. Each waits for its answer; thread-safe. */
public interface ClusterCalls {
  /**
   * Tells a master what this cluster knows of all others, and hears what it knows.
   *
   * @param address host:port
   * @throws io.cadastre.core.error.MetadataException if it does not answer, or not as a master does
   */
  ExchangeResult exchange(String address, ExchangeRequest request);

  /**
   * Asks a master for changes of stores; waits as long as the request says, and a little longer.
   *
   * @throws io.cadastre.core.error.MetadataException as above
   */
  ChangeBatch follow(String address, FollowRequest request);
}
