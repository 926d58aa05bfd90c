package io.cadastre.server.api.rpc;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.api.call.Authenticator;
import io.cadastre.server.api.call.CallerResolver;
import io.cadastre.server.api.call.Principal;
import io.cadastre.server.api.call.Right;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import java.util.function.Consumer;

/**
 * Authenticates the caller of each gRPC call, and refuses the call if the caller lacks the right
 * that the method requires. Thread-safe.
 */
final class AuthInterceptor extends ServerTransportFilter implements ServerInterceptor {
  private static final Attributes.Key<Principal> PRINCIPAL = Attributes.Key.create("peer");
  private static final Context.Key<Principal> CURRENT = Context.key("peer");
  private static final Context.Key<OpenCalls.Open<?, ?>> WATCHED = Context.key("watched");
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private final CallerResolver callers;
  private final Authenticator authenticator;
  private final OpenCalls openCalls = new OpenCalls();
  private final AuditLog audit;

  AuthInterceptor(CallerResolver callers, Authenticator authenticator, AuditLog audit) {
    this.callers = callers;
    this.authenticator = authenticator;
    this.audit = audit;
  }

  /** Ends the open calls whose caller has lost its rights. Must be called periodically. */
  void checkOpenCalls() {
    openCalls.check();
  }

  /** Returns what sets the check of the current call, which must stream its responses. */
  static Consumer<Runnable> watcher() {
    return WATCHED.get()::watch;
  }

  /** The caller of the current call. */
  static Principal current() {
    Principal principal = CURRENT.get();
    return principal == null ? Principal.unproven("unknown") : principal;
  }

  @Override
  public Attributes transportReady(Attributes attributes) {
    Principal accepted =
        authenticator.accepted(
            attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            attributes.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
    return attributes.toBuilder()
        .set(
            PRINCIPAL,
            authenticator.connected(accepted, attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION)))
        .build();
  }

  /**
   * Classifies a host certificate again, because a host can join or leave the cluster while its
   * connection stays open.
   */
  private Principal connected(Attributes connection) {
    Principal known = connection.get(PRINCIPAL);
    return known.proof() == null || known.proof().kind() == Principal.Kind.USER
        ? known
        : authenticator.connected(known, connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
  }

  /** A method that anybody may call ignores an invalid token. */
  private Principal authenticate(Right right, Principal connected, String authorization) {
    try {
      return authenticator.principal(connected, authorization);
    } catch (MetadataException e) {
      if (right == Right.ANYBODY) {
        return connected;
      }
      throw e;
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Principal connected = connected(call.getAttributes());
    Principal principal = connected;
    String method = call.getMethodDescriptor().getFullMethodName();
    Right right = Rights.of(method);
    try {
      if (right == null) {
        throw new MetadataException(
            ErrorCode.PERMISSION_DENIED, "No caller is authorized to call " + method);
      }
      principal = authenticate(right, connected, headers.get(AUTHORIZATION));
      callers.check(right, principal);
    } catch (MetadataException e) {
      audit.write(AuditLog.somebody(principal), method, "", e.code().name(), 0);
      StatusRuntimeException refusal = StatusMapper.toStatus(e.with(ErrorInfos.NOT_BEGUN, method));
      call.close(refusal.getStatus(), refusal.getTrailers());
      return new ServerCall.Listener<>() {};
    }
    if (principal.proof() != null) {
      UnreadResponses.chargeTo(principal.proof().user());
    }
    Context context = Context.current().withValue(CURRENT, principal);
    if (right == Right.MASTER) {
      // The masters' own traffic fails routinely, for example in each election.
      return start(call, headers, next, context, right, principal);
    }
    CountedCall<Q, R> counted = new CountedCall<>(call, audit, principal);
    return start(counted, headers, next, counted.attachTo(context), right, principal);
  }

  private <Q, R> ServerCall.Listener<Q> start(
      ServerCall<Q, R> call,
      Metadata headers,
      ServerCallHandler<Q, R> next,
      Context context,
      Right right,
      Principal principal) {
    MethodType type = call.getMethodDescriptor().getType();
    if (right == Right.ANYBODY
        || (principal.proof() == null && type != MethodType.SERVER_STREAMING)) {
      return Contexts.interceptCall(context, call, headers, next);
    }
    OpenCalls.Open<Q, R> watched = openCalls.watched(call, senderCheck(right, principal));
    if (isMaster(principal) && type == MethodType.BIDI_STREAMING) {
      watched.watch(() -> checkStillMaster(call.getAttributes()));
    }
    return watched.listener(
        Contexts.interceptCall(context.withValue(WATCHED, watched), watched, headers, next));
  }

  private Runnable senderCheck(Right right, Principal principal) {
    return () -> {
      authenticator.check(principal);
      callers.check(right, principal);
    };
  }

  /** UNAVAILABLE makes the sender start a new call, which is authorized as what it is now. */
  private void checkStillMaster(Attributes connection) {
    if (!isMaster(connected(connection))) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The caller's host is no longer a member of this cluster");
    }
  }

  private static boolean isMaster(Principal principal) {
    return principal.proof() != null && principal.proof().kind() == Principal.Kind.MASTER;
  }
}
