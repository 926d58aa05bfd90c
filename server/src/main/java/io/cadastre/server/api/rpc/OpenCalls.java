package io.cadastre.server.api.rpc;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.error.MetadataException;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The gRPC calls whose caller can lose its rights while they are open. Such a call is closed with
 * the refusal as its status, and to its service it looks as if the client had left. Thread-safe.
 */
final class OpenCalls {
  private final Set<Open<?, ?>> open = ConcurrentHashMap.newKeySet();

  /** Closes the calls that fail one of their checks. Must not be called on an event loop. */
  void check() {
    for (Open<?, ?> call : open) {
      call.closeUnless(call.senderCheck);
      call.closeUnless(call.requestCheck);
    }
  }

  /**
   * Returns the call to serve in place of this one.
   *
   * @param senderCheck runs periodically and before each message; must not block
   */
  <Q, R> Open<Q, R> watched(ServerCall<Q, R> call, Runnable senderCheck) {
    Open<Q, R> watched = new Open<>(call, senderCheck);
    open.add(watched);
    return watched;
  }

  /** One call. Synchronized, because gRPC's call must not be used by two threads concurrently. */
  final class Open<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Runnable senderCheck;
    private volatile Runnable requestCheck = () -> {};
    // Guarded by this.
    private boolean closed;
    private volatile boolean ended;

    private Open(ServerCall<Q, R> call, Runnable senderCheck) {
      super(call);
      this.senderCheck = senderCheck;
    }

    /** Sets the periodic check of what the request itself names. It may read the inode store. */
    void watch(Runnable check) {
      requestCheck = check;
    }

    /** Wraps the service's listener, so that a refusal reaches it as a cancellation. */
    ServerCall.Listener<Q> listener(ServerCall.Listener<Q> served) {
      return new SimpleForwardingServerCallListener<>(served) {
        @Override
        public void onCancel() {
          open.remove(Open.this);
          super.onCancel();
        }

        @Override
        public void onComplete() {
          open.remove(Open.this);
          if (ended) {
            super.onCancel();
          } else {
            super.onComplete();
          }
        }
      };
    }

    private void closeUnless(Runnable check) {
      try {
        check.run();
      } catch (MetadataException e) {
        StatusRuntimeException refusal = StatusMapper.toStatus(e);
        end(refusal.getStatus(), refusal.getTrailers());
      }
    }

    private synchronized void end(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        ended = true;
        super.close(status, trailers);
      }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!closed) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(R message) {
      // Only a status makes the Java client retry with a token that has replaced an expired one.
      closeUnless(senderCheck);
      if (!closed) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }

    @Override
    public boolean isCancelled() {
      return ended || super.isCancelled();
    }
  }
}
