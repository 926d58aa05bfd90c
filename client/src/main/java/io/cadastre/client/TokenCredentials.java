package io.cadastre.client;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Supplier;

/**
 * Shows a token with each call and stream, as its source has it at that moment. One that is refused
 * or cut off because of its token, while the source has another one by now, ends as if the
 * connection had broken: so it is sent again, by the rules for that. Thread-safe.
 */
final class TokenCredentials implements ClientInterceptor {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** Set on a GetNodeInfo call that wants the fields that only authenticated callers get. */
  static final CallOptions.Key<Boolean> WANTS_DETAILS =
      CallOptions.Key.createWithDefault("wants-details", false);

  private final Supplier<String> source;

  TokenCredentials(Supplier<String> source) {
    this.source = source;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    // Who leads is told to everybody; and without a token somebody has to say what is wrong.
    boolean open = method.equals(AdminServiceGrpc.getGetNodeInfoMethod());
    boolean send = !open || (options.getOption(WANTS_DETAILS) && isReadable());
    return send ? new TokenCall<>(call) : call;
  }

  private boolean isReadable() {
    try {
      return !source.get().isEmpty();
    } catch (MetadataException e) {
      return false;
    }
  }

  private final class TokenCall<Q, R> extends CheckedForwardingClientCall<Q, R> {
    TokenCall(ClientCall<Q, R> call) {
      super(call);
    }

    @Override
    protected void checkedStart(Listener<R> listener, Metadata headers) {
      String token;
      try {
        token = source.get();
      } catch (MetadataException e) {
        throw StatusMapper.toStatus(e);
      }
      headers.put(AUTHORIZATION, "Bearer " + token);
      delegate().start(new Ending<>(listener, token), headers);
    }
  }

  private final class Ending<R> extends SimpleForwardingClientCallListener<R> {
    private final String token;

    Ending(ClientCall.Listener<R> listener, String token) {
      super(listener);
      this.token = token;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.getCode() != Status.Code.UNAUTHENTICATED || !isReplaced()) {
        super.onClose(status, trailers);
        return;
      }
      MetadataException refusal = StatusMapper.fromStatus(status, trailers);
      MetadataException broken =
          new MetadataException(
              ErrorCode.UNAVAILABLE, "The token was replaced: " + refusal.getMessage());
      refusal.context().forEach(broken::with);
      StatusRuntimeException ended = StatusMapper.toStatus(broken);
      super.onClose(ended.getStatus(), ended.getTrailers());
    }

    private boolean isReplaced() {
      try {
        return !source.get().equals(token);
      } catch (MetadataException e) {
        return false;
      }
    }
  }

  /**
   * Refuses to send a token where others may read it.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  static void checkAddress(HostPort address, boolean encrypted) {
    if (!encrypted && !MasterAddress.isLoopback(address)) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT,
              "A token is not sent unencrypted to another host; set cadastre.tls.ca to the CA"
                  + " of the cluster")
          .with("master", address.host() + ":" + address.port());
    }
  }
}
