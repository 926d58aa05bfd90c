package io.cadastre.journal.raft;

import io.cadastre.core.user.TrustedUsers;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/** Refuses the calls of untrusted users to the Raft port, where they could write the log. */
final class TrustedConnections extends ServerTransportFilter implements ServerInterceptor {
  private static final Attributes.Key<Optional<String>> DISTRUST =
      Attributes.Key.create("distrust");

  private final TrustedUsers users;

  private TrustedConnections(TrustedUsers users) {
    this.users = users;
  }

  static NettyServerBuilder require(TrustedUsers users, NettyServerBuilder server) {
    TrustedConnections guard = new TrustedConnections(users);
    return server.addTransportFilter(guard).intercept(guard);
  }

  @Override
  public Attributes transportReady(Attributes connection) {
    Optional<String> distrust =
        users.distrust(
            connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
    return connection.toBuilder().set(DISTRUST, distrust).build();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<String> distrust = call.getAttributes().get(DISTRUST);
    if (distrust.isEmpty()) {
      return next.startCall(call, headers);
    }
    call.close(
        Status.UNAUTHENTICATED.withDescription(
            "Without TLS, all masters must run as one user, but " + distrust.get()),
        new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
