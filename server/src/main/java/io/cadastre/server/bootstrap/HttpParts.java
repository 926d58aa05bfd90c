package io.cadastre.server.bootstrap;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.http.HttpEndpoint;
import io.cadastre.server.api.http.routes.ApiSources;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A master's HTTP port, which its configuration may disable. */
final class HttpParts implements AutoCloseable {
  private final Optional<HostPort> address;
  private final Optional<ReloadingTls> tls;
  private final UnreadBytes unread;
  private final int threads;
  private final int connections;
  private final List<String> otherHostNames;
  private HttpEndpoint endpoint;

  HttpParts(
      Configuration configuration,
      ClusterMember self,
      Optional<ReloadingTls> tls,
      UnreadBytes unread) {
    this.unread = unread;
    this.tls = tls;
    address =
        configuration.get(ConfigKeys.HTTP_ENABLED)
            ? Optional.of(
                new HostPort(configuration.get(ConfigKeys.MASTER_BIND_ADDRESS), self.httpPort()))
            : Optional.empty();
    threads = configuration.get(ConfigKeys.HTTP_THREADS);
    connections = configuration.get(ConfigKeys.HTTP_CONNECTIONS_MAX);
    otherHostNames = configuration.get(ConfigKeys.HTTP_HOSTS);
  }

  /** Where it listens; empty if it is disabled. */
  Optional<HostPort> address() {
    return address;
  }

  /** The names that a request's Host header may have. */
  List<String> hostNames(Set<String> memberHosts) {
    return Stream.concat(memberHosts.stream(), otherHostNames.stream()).toList();
  }

  /** Opens the port, unless it is disabled. */
  void start(Metrics metrics, MasterStatus status, Supplier<ApiSources> api) {
    if (address.isPresent()) {
      endpoint =
          HttpEndpoint.start(
              new InetSocketAddress(address.get().host(), address.get().port()),
              tls,
              threads,
              connections,
              unread,
              new HttpEndpoint.Sources(metrics, status, Optional.of(api.get())));
    }
  }

  @Override
  public void close() {
    if (endpoint != null) {
      endpoint.close();
    }
  }
}
