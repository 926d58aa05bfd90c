package io.cadastre.server.rpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/**
 * Limits the memory of response streams that have ended, but that their clients have not read. Such
 * a stream holds no slot of any other limit, and gRPC buffers its last messages until the client
 * disconnects. Above the limit, the oldest stream of the connection with the most bytes is reset.
 * Thread-safe.
 */
final class UnreadResponses extends ServerStreamTracer.Factory implements ServerInterceptor {
  /** gRPC reports a stream as ready while it buffers less than this. */
  private static final int READY_BYTES = 32 << 10;

  private static final Context.Key<Tracer> TRACER = Context.key("unread");

  private final long maxBytes;
  // Guarded by this.
  private final Map<SocketAddress, Backlog> backlogs = new HashMap<>();
  private long bytes;

  /** The unread responses of one connection, oldest first. */
  private static final class Backlog {
    private final Set<Response> responses = new LinkedHashSet<>();
    private long bytes;
  }

  private record Response(SocketAddress client, Context.CancellableContext parent, long bytes) {}

  /** The state of one stream. gRPC reports a message's size on the thread that sends it. */
  private static final class Tracer extends ServerStreamTracer {
    /** A server cannot cancel the context of a call, but it can cancel this parent of it. */
    private Context.CancellableContext parent;

    /** An upper bound of the bytes that gRPC buffers. */
    private long buffered;

    @Override
    public Context filterContext(Context context) {
      parent = context.withCancellation();
      return parent.withValue(TRACER, this);
    }

    @Override
    public void outboundWireSize(long size) {
      buffered += size;
    }
  }

  private UnreadResponses(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Must follow the interceptors that can close a call. */
  static void limit(ServerBuilder<?> server, long maxBytes) {
    UnreadResponses unread = new UnreadResponses(maxBytes);
    server.addStreamTracerFactory(unread).intercept(unread);
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Tracer();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    boolean limited =
        TRACER.get() != null && call.getMethodDescriptor().getType() == MethodType.SERVER_STREAMING;
    return next.startCall(limited ? new LimitedCall<>(call) : call, headers);
  }

  private void track(Context call, Response response) {
    add(response);
    // gRPC cancels the context when the response is written or the client has left.
    call.addListener(context -> remove(response), Runnable::run);
    for (Response excess; (excess = removeExcess()) != null; ) {
      // Only a timeout makes gRPC reset the stream (ServerImpl.ServerStreamCancellationListener).
      excess.parent().cancel(new TimeoutException("The client did not read the response"));
    }
  }

  private synchronized void add(Response response) {
    Backlog backlog = backlogs.computeIfAbsent(response.client(), client -> new Backlog());
    backlog.responses.add(response);
    backlog.bytes += response.bytes();
    bytes += response.bytes();
  }

  private synchronized void remove(Response response) {
    Backlog backlog = backlogs.get(response.client());
    if (backlog != null && backlog.responses.remove(response)) {
      backlog.bytes -= response.bytes();
      bytes -= response.bytes();
      if (backlog.responses.isEmpty()) {
        backlogs.remove(response.client());
      }
    }
  }

  /** Returns null within the limit. */
  private synchronized Response removeExcess() {
    if (bytes <= maxBytes) {
      return null;
    }
    Backlog largest =
        Collections.max(backlogs.values(), Comparator.comparingLong(backlog -> backlog.bytes));
    Response oldest = largest.responses.iterator().next();
    remove(oldest);
    return oldest;
  }

  private final class LimitedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Context context = Context.current();
    private final Tracer tracer = TRACER.get();

    LimitedCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(R message) {
      if (isReady()) {
        tracer.buffered = Math.min(tracer.buffered, READY_BYTES);
      }
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      SocketAddress client = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
      super.close(status, trailers);
      track(context, new Response(client, tracer.parent, tracer.buffered));
    }
  }
}
