package io.cadastre.server.api.http.transport;

import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.server.api.http.transport.Connection.After;
import io.cadastre.server.api.http.transport.Connection.Part;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One request and its response. The handler must end it exactly once, even if the client has left:
 * with {@link #respond}, with {@link #begin} and {@link #end}, or with {@link #abort}. Any thread
 * may do that, but only one at a time. No method blocks. A response to HEAD has no body, whatever
 * the handler sends.
 */
public final class Exchange {
  private static final int NOT_MODIFIED = 304;
  private static final byte[] NOTHING = {};
  private static final byte[] END_OF_CHUNK = ascii("\r\n");
  private static final byte[] LAST_CHUNK = ascii("0\r\n\r\n");
  private static final byte[] END_OF_CHUNKS = ascii("\r\n0\r\n\r\n");

  private final Connection connection;
  private final Request request;
  private final ResponseHead head = new ResponseHead();
  private volatile boolean begun;
  private volatile boolean left;
  private volatile Runnable onLeave;
  private volatile Supplier<String> user = () -> UnreadBytes.UNIDENTIFIED;

  /** The head of a streamed response, until it leaves with the first part. */
  private byte[] unsentHead = NOTHING;

  private After afterEnd;

  Exchange(Connection connection, Request request) {
    this.connection = connection;
    this.request = request;
  }

  public Request request() {
    return request;
  }

  /**
   * Sets the user for whom the response counts while the client does not read it. The supplier runs
   * on the event loop, only when a write has to wait, and must not fail.
   */
  public void chargeTo(Supplier<String> name) {
    user = name;
  }

  String user() {
    return user.get();
  }

  public void setHeader(String name, String value) {
    head.set(name, value);
  }

  /** Adds headers that {@link #setHeader} cannot replace. */
  public void setFixedHeaders(FixedHeaders headers) {
    head.setFixed(headers);
  }

  /** Whether the status is decided. */
  public boolean hasBegun() {
    return begun;
  }

  /** Sends the whole response. */
  public void respond(int status, byte[] body) {
    respond(status, ByteBuffer.wrap(body));
  }

  /** Sends the whole response; the caller must not change the buffer afterwards. */
  public void respond(int status, ByteBuffer body) {
    if (status != NOT_MODIFIED) {
      head.set("Content-Length", Integer.toString(body.remaining()));
    }
    byte[] encoded = encodeHead(status, request.keepAlive());
    connection.send(new Part(encoded, visible(body), NOTHING, afterEnd));
  }

  /** Begins a response of unknown length. HTTP/1.0 marks its end by closing the connection. */
  public void begin(int status) {
    if (!request.isHttp10()) {
      head.set("Transfer-Encoding", "chunked");
    }
    unsentHead = encodeHead(status, request.keepAlive() && !request.isHttp10());
  }

  private byte[] encodeHead(int status, boolean reusable) {
    if (begun) {
      throw new IllegalStateException("The response has already begun");
    }
    afterEnd = reusable && connection.mayStayOpen() ? After.NEXT_REQUEST : After.CLOSE;
    if (afterEnd == After.CLOSE) {
      head.set("Connection", "close");
    } else if (request.isHttp10()) {
      head.set("Connection", "keep-alive");
    }
    begun = true;
    return head.encode(status);
  }

  /**
   * Sends a part of a response that has begun. Send the next part, or change the buffer, only after
   * the future has completed.
   *
   * @return completes, usually on the event loop, when the socket has accepted the bytes; fails if
   *     the connection is closed, which also ends the exchange
   */
  public CompletableFuture<Void> write(ByteBuffer part) {
    return send(part, END_OF_CHUNK, NOTHING, After.MORE);
  }

  /** Sends the last part of a response that has begun. */
  public void end(ByteBuffer part) {
    send(part, END_OF_CHUNKS, LAST_CHUNK, afterEnd);
  }

  private CompletableFuture<Void> send(
      ByteBuffer part, byte[] afterChunk, byte[] ifEmpty, After after) {
    byte[] prefix = unsentHead;
    unsentHead = NOTHING;
    if (request.isHttp10() || request.isHead()) {
      return connection.send(new Part(prefix, visible(part), NOTHING, after));
    }
    if (!part.hasRemaining()) {
      return connection.send(new Part(prefix, part, ifEmpty, after));
    }
    byte[] size = ascii(Integer.toHexString(part.remaining()) + "\r\n");
    prefix = ByteBuffer.allocate(prefix.length + size.length).put(prefix).put(size).array();
    return connection.send(new Part(prefix, part, afterChunk, after));
  }

  private ByteBuffer visible(ByteBuffer body) {
    return request.isHead() ? ByteBuffer.wrap(NOTHING) : body;
  }

  /** Disconnects, so that the client knows that it has no complete response. */
  public void abort() {
    begun = true;
    connection.execute(connection::abort);
  }

  /** Disconnects if a write is waiting for the client to read. For any thread at any time. */
  public void abortIfStalled() {
    connection.execute(() -> connection.abortIfStalled(this));
  }

  /**
   * Runs a task on the connection's event loop, after the requests that have already arrived there.
   * It must not block. It is dropped if the server has stopped.
   */
  public void execute(Runnable task) {
    connection.execute(task);
  }

  /** Whether a response can still be sent. */
  public boolean isOpen() {
    return connection.isOpen();
  }

  /**
   * Whether the client has closed at least its own direction. Usually it is gone, but some clients
   * do that after their request, and still read the response.
   */
  public boolean hasClientLeft() {
    return left;
  }

  /**
   * Sets the one listener that runs on the event loop when the client closes its direction, and
   * again when the connection is closed. It does not run for what has already happened.
   */
  public void onLeave(Runnable listener) {
    onLeave = listener;
  }

  /** How many connections the port accepts in total. */
  public int maxConnections() {
    return connection.maxConnections();
  }

  void clientLeft() {
    left = true;
    Runnable listener = onLeave;
    if (listener != null) {
      listener.run();
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
