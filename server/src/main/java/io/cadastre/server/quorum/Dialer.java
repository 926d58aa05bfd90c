package io.cadastre.server.quorum;

import io.cadastre.core.api.GrpcTargets;
import io.cadastre.core.api.TlsCredentials;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.tls.ReloadingTls;
import io.grpc.ChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.Optional;

/**
 * Builds the channels to other masters: TLS with this master's certificate, or plaintext.
 * Thread-safe.
 */
public final class Dialer {
  private final ChannelCredentials credentials;
  private final boolean encrypted;

  /**
   * @param tls empty for plaintext
   */
  public Dialer(Optional<ReloadingTls> tls) {
    this.credentials = TlsCredentials.channel(tls);
    this.encrypted = tls.isPresent();
  }

  public boolean encrypted() {
    return encrypted;
  }

  /**
   * A channel to the client port of a master, without a proxy.
   *
   * <p>Callers retry for themselves. With gRPC's own retries (1.85), a call that starts during
   * {@code shutdownNow} can throw a NullPointerException instead of failing with a status.
   */
  public NettyChannelBuilder dial(HostPort address) {
    return NettyChannelBuilder.forTarget(GrpcTargets.of(address), credentials)
        .proxyDetector(any -> null)
        .disableRetry();
  }
}
