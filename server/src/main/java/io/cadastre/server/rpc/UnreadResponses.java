package io.cadastre.server.rpc;

import io.cadastre.core.memory.UnreadBytes;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.TimeoutException;

/**
 * Counts what gRPC buffers for each call in {@link UnreadBytes}, which resets calls above its
 * limit. A call that has ended holds no slot of any other limit, but gRPC buffers its last messages
 * until the client reads them or disconnects. Thread-safe.
 *
 * <p>gRPC reports only whether a stream buffers less than a threshold. That threshold is set to one
 * byte, so a stream counts everything that it has sent since its buffer was last empty. Services
 * still see the usual threshold.
 */
final class UnreadResponses extends ServerStreamTracer.Factory implements ServerInterceptor {
  /** A service sees its stream as ready while it buffers less than this, as by gRPC's default. */
  private static final int READY_BYTES = 32 << 10;

  // The objects of a stream and of a message are on the heap, which is scarcer than direct memory.
  // They count about eight times their size, so that small responses cannot fill it.
  private static final int STREAM_BYTES = 16 << 10;
  private static final int MESSAGE_BYTES = 1 << 10;

  private static final Context.Key<Tracer> TRACER = Context.key("unread");

  private final UnreadBytes unread;

  /** The state of one stream. gRPC reports a message's size on the thread that sends it. */
  private static final class Tracer extends ServerStreamTracer {
    /** A server cannot cancel the context of a call, but it can cancel this parent of it. */
    private Context.CancellableContext parent;

    private volatile String user = UnreadBytes.UNIDENTIFIED;
    private long lastMessageBytes;

    @Override
    public Context filterContext(Context context) {
      parent = context.withCancellation();
      return parent.withValue(TRACER, this);
    }

    @Override
    public void outboundWireSize(long size) {
      lastMessageBytes = size;
    }

    /** Only a timeout makes gRPC reset the stream (ServerImpl.ServerStreamCancellationListener). */
    void reset() {
      parent.cancel(new TimeoutException("The client did not read the response"));
    }
  }

  private UnreadResponses(UnreadBytes unread) {
    this.unread = unread;
  }

  /** Must follow the interceptors that can close a call. */
  static void limit(ServerBuilder<?> server, UnreadBytes unread) {
    UnreadResponses responses = new UnreadResponses(unread);
    server.addStreamTracerFactory(responses).intercept(responses);
  }

  /** Sets the user for whom the current call's responses count from now on. */
  static void chargeTo(String user) {
    Tracer tracer = TRACER.get();
    if (tracer != null) {
      tracer.user = user;
    }
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Tracer();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Tracer tracer = TRACER.get();
    if (tracer == null) {
      return next.startCall(call, headers);
    }
    UnreadBytes.Account account = unread.open(tracer::reset);
    // gRPC cancels the context when the response is written or the client has left.
    Context.current().addListener(context -> account.close(), Runnable::run);
    call.setOnReadyThreshold(1);
    CountedCall<Q, R> counted = new CountedCall<>(call, tracer, account);
    return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
      @Override
      public void onReady() {
        if (counted.drained()) {
          super.onReady();
        }
      }
    };
  }

  private static final class CountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Tracer tracer;
    private final UnreadBytes.Account account;

    /** gRPC keeps a single response out of the stream's buffer until the call is closed. */
    private final boolean streams;

    // Guarded by this. They are upper bounds of what gRPC buffers.
    private long bytes;
    private long messages;
    private boolean closed;

    /** Whether the service waits for onReady. */
    private boolean waiting = true;

    CountedCall(ServerCall<Q, R> call, Tracer tracer, UnreadBytes.Account account) {
      super(call);
      this.tracer = tracer;
      this.account = account;
      this.streams = !call.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    @Override
    public synchronized boolean isReady() {
      boolean ready =
          super.isReady() || (messages > 0 && bytes < READY_BYTES && !closed && !isCancelled());
      waiting |= !ready;
      return ready;
    }

    @Override
    public void sendMessage(R message) {
      super.sendMessage(message);
      synchronized (this) {
        bytes += tracer.lastMessageBytes;
        messages++;
        if (streams) {
          count();
        }
      }
    }

    /** gRPC has emptied the stream's buffer. Returns whether the service must be notified. */
    synchronized boolean drained() {
      if (streams) {
        count();
      }
      boolean notifies = waiting;
      waiting = false;
      return notifies;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      super.close(status, trailers);
      synchronized (this) {
        closed = true;
        count();
      }
    }

    /** A closed call is never ready. Resetting another call takes no lock of that call. */
    private void count() {
      if (!closed && super.isReady()) {
        bytes = 0;
        messages = 0;
      }
      boolean holds = closed || messages > 0;
      account.hold(tracer.user, holds ? STREAM_BYTES + bytes + messages * MESSAGE_BYTES : 0);
    }
  }
}
