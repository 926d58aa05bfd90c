package io.cadastre.core.api;

import io.cadastre.core.config.HostPort;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Names a master for a gRPC channel. gRPC's DNS resolver accepts only {@linkplain
 * HostPort#hasStandardHost standard hosts}, so any other host gets the resolver in this class.
 */
public final class GrpcTargets {
  private static final String SCHEME = "cadastre-host";

  static {
    NameResolverRegistry.getDefaultRegistry().register(new Provider());
  }

  private GrpcTargets() {}

  /** The argument for a channel builder's {@code forTarget}. */
  public static String of(HostPort address) {
    return address.hasStandardHost()
        ? address.toString()
        : SCHEME + ":///" + URLEncoder.encode(address.toString(), StandardCharsets.UTF_8);
  }

  private static final class Provider extends NameResolverProvider {
    @Override
    protected boolean isAvailable() {
      return true;
    }

    /** The lowest, so that the application's default resolver stays the same. */
    @Override
    protected int priority() {
      return 0;
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args channel) {
      return SCHEME.equals(target.getScheme())
          ? new Resolver(HostPort.parse(target.getPath().substring(1)), channel)
          : null;
    }
  }

  /** gRPC calls it in the channel's synchronization context, and refreshes it after a failure. */
  private static final class Resolver extends NameResolver {
    private final HostPort address;
    private final Args channel;
    private Listener2 listener;
    private boolean resolving;
    private boolean closed;

    Resolver(HostPort address, Args channel) {
      this.address = address;
      this.channel = channel;
    }

    /** gRPC could not remove a port from it, and checks the certificate against this name. */
    @Override
    public String getServiceAuthority() {
      return address.host();
    }

    @Override
    public void start(Listener2 newListener) {
      listener = newListener;
      refresh();
    }

    @Override
    public void refresh() {
      if (resolving || closed) {
        return;
      }
      resolving = true;
      channel
          .getOffloadExecutor()
          .execute(() -> {
            ResolutionResult result =
                ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build();
            channel.getSynchronizationContext().execute(() -> report(result));
          });
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
      try {
        return StatusOr.fromValue(
            Arrays.stream(InetAddress.getAllByName(address.host()))
                .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, address.port())))
                .toList());
      } catch (UnknownHostException e) {
        return StatusOr.fromStatus(
            Status.UNAVAILABLE
                .withDescription("Unable to resolve host " + address.host())
                .withCause(e));
      }
    }

    private void report(ResolutionResult result) {
      if (!closed) {
        Status unused = listener.onResult2(result);
      }
      resolving = false;
    }

    @Override
    public void shutdown() {
      closed = true;
    }
  }
}
