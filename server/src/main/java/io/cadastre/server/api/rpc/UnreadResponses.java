package io.cadastre.server.api.rpc;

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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeoutException;

/**
 * Counts what gRPC buffers for each call in {@link UnreadBytes}, which resets calls above its
 * limit. A call that has ended holds no slot of any other limit, but gRPC buffers its last messages
 * until the client reads them or disconnects. Thread-safe.
 *
 * <p>gRPC reports only whether a stream buffers less than a threshold. A stream therefore counts
 * everything that it has sent since its buffer was last empty. Its messages form batches, and the
 * threshold is set so that gRPC reports when the oldest batch has left, which is the client's
 * progress. gRPC documents the threshold as fixed after the first message, but reads it anew for
 * each check (AbstractStream.TransportState). Services still see the usual threshold. One that
 * sends while its stream is not ready must check again afterwards, because gRPC does not report a
 * batch that leaves while the threshold changes.
 */
final class UnreadResponses extends ServerStreamTracer.Factory implements ServerInterceptor {
  /** A service sees its stream as ready while it buffers less than this, as by gRPC's default. */
  private static final int READY_BYTES = 32 << 10;

  // The objects of a stream and of a message are on the heap, which is scarcer than direct memory.
  // They count about eight times their size, so that small responses cannot fill it.
  private static final int STREAM_BYTES = 16 << 10;
  private static final int MESSAGE_BYTES = 1 << 10;

  /** gRPC buffers a flag and the length before each message. */
  private static final int MESSAGE_HEADER_BYTES = 5;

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
        if (counted.batchLeft()) {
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

    /** The sizes of the batches that may be buffered. All but the last have READY_BYTES or more. */
    private final Deque<Long> batches = new ArrayDeque<>(2);

    private long batchedBytes;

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
          (batches.size() <= 1 && super.isReady())
              || (messages > 0 && bytes < READY_BYTES && !closed && !isCancelled());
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
          addToBatch(MESSAGE_HEADER_BYTES + tracer.lastMessageBytes);
          count();
        }
      }
    }

    private void addToBatch(long size) {
      boolean joins = !batches.isEmpty() && batches.getLast() < READY_BYTES;
      batches.addLast(size + (joins ? batches.removeLast() : 0));
      batchedBytes += size;
      if (batches.size() > 1) {
        watchOldestBatch();
      }
    }

    private void removeOldestBatch() {
      batchedBytes -= batches.removeFirst();
      if (!batches.isEmpty()) {
        watchOldestBatch();
        account.progressed();
      }
    }

    private void watchOldestBatch() {
      long later = batchedBytes - batches.getFirst();
      super.setOnReadyThreshold((int) Math.min(Integer.MAX_VALUE, later + 1));
    }

    /** gRPC's buffer is below the threshold. Returns whether the service must be notified. */
    synchronized boolean batchLeft() {
      if (closed && !batches.isEmpty()) {
        removeOldestBatch();
      }
      if (streams) {
        count();
      }
      boolean notifies = waiting && isReady();
      waiting &= !notifies;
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
      while (!closed && !batches.isEmpty() && super.isReady()) {
        removeOldestBatch();
      }
      if (!closed && batches.isEmpty()) {
        bytes = 0;
        messages = 0;
      }
      boolean holds = closed || messages > 0;
      account.hold(tracer.user, holds ? STREAM_BYTES + bytes + messages * MESSAGE_BYTES : 0);
    }
  }
}
