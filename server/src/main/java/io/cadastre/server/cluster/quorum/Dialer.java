package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.GrpcTargets;
import io.cadastre.core.api.GuardedChannel;
import io.cadastre.core.api.TlsCredentials;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.tls.ReloadingTls;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.util.Optional;
import java.util.function.UnaryOperator;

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

  /** A channel to the client port of a master. It connects when it is first used. */
  public ManagedChannel dial(HostPort address) {
    return dial(address, UnaryOperator.identity());
  }

  /** As {@link #dial(HostPort)}, with further settings. */
  public ManagedChannel dial(HostPort address, UnaryOperator<NettyChannelBuilder> settings) {
    return GuardedChannel.build(
        settings.apply(
            NettyChannelBuilder.forTarget(GrpcTargets.of(address), credentials)
                .withOption(
                    ChannelOption.CONNECT_TIMEOUT_MILLIS, GuardedChannel.CONNECT_TIMEOUT_MILLIS)));
  }
}
