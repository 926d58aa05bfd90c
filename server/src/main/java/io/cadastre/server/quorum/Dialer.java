package io.cadastre.server.quorum;

import io.cadastre.core.api.GrpcTargets;
import io.cadastre.core.api.TlsCredentials;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.tls.ReloadingTls;
import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.Optional;

/** How a master calls others: by TLS with its own certificate, or in clear. Thread-safe. */
public final class Dialer {
  private final ChannelCredentials credentials;
  private final boolean encrypted;

  /**
   * @param tls empty: in clear
   */
  public Dialer(Optional<ReloadingTls> tls) {
    this.credentials = TlsCredentials.channel(tls);
    this.encrypted = tls.isPresent();
  }

  public boolean encrypted() {
    return encrypted;
  }

  /** To the client port of a master; past any proxy. */
  public NettyChannelBuilder dial(HostPort address) {
    return NettyChannelBuilder.forTarget(GrpcTargets.of(address), credentials)
        .proxyDetector(any -> null);
  }
}
