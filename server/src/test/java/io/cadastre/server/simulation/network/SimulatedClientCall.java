package io.cadastre.server.simulation.network;

import io.cadastre.server.simulation.scheduler.Machine;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.net.ConnectException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The client's end of a gRPC call. */
final class SimulatedClientCall<Q, R> extends ClientCall<Q, R> implements Connection.End {
  private final Network network;
  private final Machine machine;
  private final Connection connection;
  private final MethodDescriptor<Q, R> method;
  private final Deadline deadline;
  private final Executor callbacks;
  private final Inbound responses = new Inbound(this::deliver);
  private Listener<R> listener;
  private Machine.Event timeout;
  private boolean closed;

  /** Used on the server's machine only; null until the call has arrived there. */
  private SimulatedServerCall<?, ?> remote;

  /**
   * @param connection null if it was refused
   * @param deadline may be null
   */
  SimulatedClientCall(
      Network network,
      Machine machine,
      Connection connection,
      MethodDescriptor<Q, R> method,
      Deadline deadline,
      Executor callbacks) {
    this.network = network;
    this.machine = machine;
    this.connection = connection;
    this.method = method;
    this.deadline = deadline;
    this.callbacks = callbacks;
  }

  @Override
  public void start(Listener<R> responseListener, Metadata headers) {
    listener = responseListener;
    if (connection == null) {
      closed = true;
      Status refused =
          Status.UNAVAILABLE
              .withDescription("io exception")
              .withCause(new ConnectException("Connection refused"));
      machine.post(
          network.arrival(machine, machine),
          () -> callback(() -> listener.onClose(refused, new Metadata())));
      return;
    }
    connection.clientEnds.add(this);
    if (deadline != null) {
      timeout =
          machine.post(
              machine.after(deadline.timeRemaining(TimeUnit.NANOSECONDS)),
              () -> abandon(Status.DEADLINE_EXCEEDED.withDescription("deadline exceeded")));
    }
    connection.toServer(() ->
        remote = connection.server().open(connection, this, method.getFullMethodName(), headers));
    machine.post(network.now(), this::ready);
  }

  private void ready() {
    if (!closed) {
      callback(listener::onReady);
    }
  }

  @Override
  public void request(int messages) {
    if (responses.request(messages)) {
      machine.post(network.now(), responses::drain);
    }
  }

  @Override
  public void sendMessage(Q message) {
    if (!closed) {
      byte[] bytes = Inbound.bytes(method.streamRequest(message));
      connection.toServer(() -> remote.received(bytes));
    }
  }

  @Override
  public void halfClose() {
    if (!closed) {
      connection.toServer(() -> remote.halfClosed());
    }
  }

  @Override
  public void cancel(String message, Throwable cause) {
    if (listener != null) {
      abandon(Status.CANCELLED.withDescription(message).withCause(cause));
    }
  }

  @Override
  public void broken() {
    abandon(Status.UNAVAILABLE.withDescription("Network closed for unknown reason"));
  }

  private void abandon(Status status) {
    if (!closed) {
      network.abandoned();
      connection.toServer(() -> remote.broken());
      close(status, new Metadata());
    }
  }

  void receivedHeaders(Metadata headers) {
    if (!closed) {
      callback(() -> listener.onHeaders(headers));
    }
  }

  void received(byte[] message) {
    responses.add(message);
  }

  void receivedStatus(Status status, Metadata trailers) {
    responses.end(() -> close(status, trailers));
  }

  private void deliver(byte[] message) {
    callback(() -> listener.onMessage(method.parseResponse(new ByteArrayInputStream(message))));
  }

  private void close(Status status, Metadata trailers) {
    closed = true;
    responses.discard();
    connection.clientEnds.remove(this);
    if (timeout != null) {
      timeout.cancel();
    }
    machine.post(network.now(), () -> callback(() -> listener.onClose(status, trailers)));
  }

  private void callback(Runnable action) {
    try {
      callbacks.execute(action);
    } catch (RejectedExecutionException e) {
      // The client was closed, and nobody waits for this call.
    }
  }
}
