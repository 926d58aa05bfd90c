package io.cadastre.server.api.rpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The bidirectional streams of the client port. Clients and followers keep them open while idle, so
 * a graceful shutdown would always wait for its whole timeout. Thread-safe.
 */
final class OpenStreams implements ServerInterceptor {
  private final Set<Stream<?>> open = ConcurrentHashMap.newKeySet();

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> service = next.startCall(call, headers);
    if (call.getMethodDescriptor().getType() != MethodType.BIDI_STREAMING) {
      return service;
    }
    Stream<Q> stream = new Stream<>(service);
    open.add(stream);
    return stream;
  }

  /** Tells each service that its client has finished sending, so that it ends the stream. */
  void halfCloseAll() {
    open.forEach(Stream::onHalfClose);
  }

  /** Synchronized, since a service expects one event at a time. */
  private final class Stream<Q> extends SimpleForwardingServerCallListener<Q> {
    private boolean ended;

    Stream(ServerCall.Listener<Q> service) {
      super(service);
    }

    @Override
    public synchronized void onMessage(Q message) {
      super.onMessage(message);
    }

    @Override
    public synchronized void onReady() {
      super.onReady();
    }

    @Override
    public synchronized void onHalfClose() {
      if (!ended) {
        ended = true;
        super.onHalfClose();
      }
    }

    @Override
    public synchronized void onCancel() {
      forget();
      super.onCancel();
    }

    @Override
    public synchronized void onComplete() {
      forget();
      super.onComplete();
    }

    private void forget() {
      ended = true;
      open.remove(this);
    }
  }
}
