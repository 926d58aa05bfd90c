package io.cadastre.core.api;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A gRPC channel whose calls always end with a status. A call that cannot start, or cannot send,
 * gets UNAVAILABLE, so its caller retries as after a broken connection. Thread-safe.
 *
 * <p>gRPC (1.85) does not guarantee that. While a channel resolves its address, {@code shutdownNow}
 * cancels the waiting calls as if their callers had. A later {@code sendMessage} or {@code
 * halfClose} then throws. If gRPC has queued that step, it throws on another thread, and the call
 * never ends. This class therefore delays the shutdown until no call is sending, and drops later
 * sends.
 */
public final class GuardedChannel extends ManagedChannel {
  /**
   * For the transport's connect timeout. Only a failed attempt makes gRPC resolve the host again,
   * and the former address of a replaced pod may drop packets, for Netty's default of 30 seconds.
   */
  public static final int CONNECT_TIMEOUT_MILLIS = 4_000;

  private final ManagedChannel channel;

  // Guarded by this.
  private int sending;
  private boolean closing;

  private GuardedChannel(ManagedChannel channel) {
    this.channel = channel;
  }

  /** Builds a channel without a proxy, and without gRPC's retries: callers retry themselves. */
  public static ManagedChannel build(ManagedChannelBuilder<?> builder) {
    return new GuardedChannel(builder.proxyDetector(any -> null).disableRetry().build());
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new Call<>(method, options);
  }

  @Override
  public ManagedChannel shutdownNow() {
    synchronized (this) {
      closing = true;
      if (sending > 0) {
        return this;
      }
    }
    channel.shutdownNow();
    return this;
  }

  /** Returns false, without running the step, if the channel is closing. */
  private boolean runUnlessClosing(Runnable step, Consumer<RuntimeException> onFailure) {
    synchronized (this) {
      if (closing) {
        return false;
      }
      sending++;
    }
    try {
      step.run();
    } catch (RuntimeException e) {
      onFailure.accept(e);
    } finally {
      if (endStep()) {
        channel.shutdownNow();
      }
    }
    return true;
  }

  /** Returns whether a shutdown was waiting for this step. */
  private synchronized boolean endStep() {
    return --sending == 0 && closing;
  }

  @Override
  public ManagedChannel shutdown() {
    channel.shutdown();
    return this;
  }

  @Override
  public synchronized boolean isShutdown() {
    return closing || channel.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return channel.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return channel.awaitTermination(timeout, unit);
  }

  @Override
  public void resetConnectBackoff() {
    channel.resetConnectBackoff();
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  private final class Call<Q, R> extends ClientCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Null before the start, and if the start has failed. */
    private volatile ClientCall<Q, R> call;

    /** Replaces the status with which gRPC closes the call; null unless a send has thrown. */
    private volatile Status failure;

    Call(MethodDescriptor<Q, R> method, CallOptions options) {
      this.method = method;
      this.options = options;
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
      Listener<R> closedOnce =
          new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
              if (closed.compareAndSet(false, true)) {
                super.onClose(failure == null ? status : failure, trailers);
              }
            }
          };
      Consumer<RuntimeException> refuse =
          cause -> {
            call = null;
            closedOnce.onClose(unavailable("The call could not start", cause), new Metadata());
          };
      Runnable start =
          () -> {
            call = channel.newCall(method, options);
            call.start(closedOnce, headers);
          };
      if (!runUnlessClosing(start, refuse)) {
        closedOnce.onClose(unavailable("The channel is closed", null), new Metadata());
      }
    }

    @Override
    public void sendMessage(Q message) {
      send(started -> started.sendMessage(message));
    }

    @Override
    public void halfClose() {
      send(ClientCall::halfClose);
    }

    /** A send that the shutdown drops needs no report, because the shutdown closes the call. */
    private void send(Consumer<ClientCall<Q, R>> step) {
      if (failure == null) {
        ifStarted(started -> runUnlessClosing(() -> step.accept(started), this::abort));
      }
    }

    private void abort(RuntimeException cause) {
      failure = unavailable("The request could not be sent", cause);
      cancel(null, cause);
    }

    /** Also runs during a shutdown: a call that has all its responses ends only after these. */
    @Override
    public void request(int messages) {
      ifStarted(started -> started.request(messages));
    }

    @Override
    public void cancel(String message, Throwable cause) {
      ifStarted(started -> started.cancel(message, cause));
    }

    private void ifStarted(Consumer<ClientCall<Q, R>> step) {
      ClientCall<Q, R> started = call;
      if (started != null) {
        step.accept(started);
      }
    }

    @Override
    public boolean isReady() {
      ClientCall<Q, R> started = call;
      return started != null && started.isReady();
    }

    @Override
    public Attributes getAttributes() {
      ClientCall<Q, R> started = call;
      return started == null ? Attributes.EMPTY : started.getAttributes();
    }
  }

  private static Status unavailable(String description, RuntimeException cause) {
    return Status.UNAVAILABLE.withDescription(description).withCause(cause);
  }
}
