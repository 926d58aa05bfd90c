package io.cadastre.client;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.MetadataException;
import java.util.Optional;

/**
 * One master's status, or the reason why it is unavailable.
 *
 * @param master the master's client address, as host:port
 * @param info the status; empty if the request failed
 * @param error the failure; empty if the request succeeded
 */
public record NodeAnswer(
    String master, Optional<NodeInfo> info, Optional<MetadataException> error) {
  static NodeAnswer of(String master, NodeInfo info) {
    return new NodeAnswer(master, Optional.of(info), Optional.empty());
  }

  static NodeAnswer failed(String master, MetadataException error) {
    return new NodeAnswer(master, Optional.empty(), Optional.of(error));
  }
}
