package io.cadastre.bench.http;

import io.cadastre.bench.load.LoadResult;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Persistent connections with one outstanding request each, all driven by the calling thread. Like
 * a real client, a connection resends its request after a pause if the server refuses it or closes
 * the connection. Both events are counted, and the latency includes the retries.
 */
public final class HttpLoad {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  /** Only detects a hang. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(1);

  private static final int SELECT_MILLIS = 10;
  private static final int INITIAL_BUFFER_BYTES = 2_048;

  private final Selector selector;
  private final Supplier<HttpCall> calls;
  private final Queue<Connection> paused = new ArrayDeque<>();
  private final Histogram latencies = LoadResult.histogram();
  private long endNanos;
  private int active;
  private long operations;
  private long errors;
  private Throwable firstError;
  private long refusals;
  private long dropped;

  private HttpLoad(Selector selector, Supplier<HttpCall> calls) {
    this.selector = selector;
    this.calls = calls;
  }

  /**
   * Connects, then sends requests until the time is over or none is left, and waits for the last
   * response.
   *
   * @param servers get equal shares of the connections
   * @param calls returns null when no request is left
   */
  public static LoadResult run(
      List<InetSocketAddress> servers, int connections, Supplier<HttpCall> calls, Duration time)
      throws IOException {
    List<Connection> all = new ArrayList<>();
    try (Selector selector = Selector.open()) {
      HttpLoad load = new HttpLoad(selector, calls);
      for (int i = 0; i < connections; i++) {
        all.add(load.new Connection(servers.get(i % servers.size())));
        all.get(i).connect(true);
      }
      return load.drive(all, time);
    } finally {
      all.forEach(Connection::disconnect);
    }
  }

  private LoadResult drive(List<Connection> all, Duration time) throws IOException {
    long start = System.nanoTime();
    endNanos = start + time.toNanos();
    active = all.size();
    all.forEach(Connection::sendNext);
    while (active > 0) {
      selector.select(key -> ((Connection) key.attachment()).ready(), SELECT_MILLIS);
      long now = System.nanoTime();
      while (!paused.isEmpty() && now - paused.peek().resumeNanos >= 0) {
        paused.remove().retry();
      }
      if (now - endNanos > DRAIN_TIMEOUT.toNanos()) {
        throw new IOException(active + " requests got no response within " + DRAIN_TIMEOUT);
      }
    }
    long nanos = System.nanoTime() - start;
    return new LoadResult(
        operations, errors, Optional.ofNullable(firstError), nanos, latencies, refusals, dropped);
  }

  private boolean isOver() {
    return System.nanoTime() - endNanos >= 0;
  }

  private final class Connection {
    private final InetSocketAddress server;
    private ByteBuffer received = ByteBuffer.allocate(INITIAL_BUFFER_BYTES);
    private SocketChannel channel;
    private SelectionKey key;
    private HttpCall call;
    private long startNanos;
    private long resumeNanos;
    private boolean waiting;

    Connection(InetSocketAddress server) {
      this.server = server;
    }

    /** Returns whether the connection is established. */
    boolean connect(boolean blocking) throws IOException {
      channel = SocketChannel.open();
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(blocking);
      boolean connected = channel.connect(server);
      int interest = connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT;
      key = channel.configureBlocking(false).register(selector, interest, this);
      return connected;
    }

    void disconnect() {
      try {
        if (channel != null) {
          channel.close();
          channel = null;
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void sendNext() {
      call = isOver() ? null : calls.get();
      if (call == null) {
        finish();
      } else {
        startNanos = System.nanoTime();
        send();
      }
    }

    void retry() {
      if (isOver() && !call.mustComplete()) {
        finish();
      } else {
        send();
      }
    }

    private void finish() {
      active--;
      if (channel != null) {
        key.interestOps(0);
      }
    }

    private void send() {
      waiting = true;
      try {
        if (channel != null || connect(false)) {
          write();
        }
      } catch (IOException e) {
        drop();
      }
    }

    private void write() throws IOException {
      ByteBuffer request = ByteBuffer.wrap(call.request().getBytes(StandardCharsets.US_ASCII));
      received.clear();
      channel.write(request);
      // The socket's buffer is empty, because the previous request has its response.
      if (request.hasRemaining()) {
        throw new IllegalArgumentException("The request is larger than the socket's buffer");
      }
    }

    void ready() {
      try {
        if (!key.isConnectable()) {
          read();
        } else if (channel.finishConnect()) {
          key.interestOps(SelectionKey.OP_READ);
          write();
        }
      } catch (IOException e) {
        drop();
      }
    }

    private void read() throws IOException {
      if (!received.hasRemaining()) {
        received = ByteBuffer.allocate(8 * received.capacity()).put(received.flip());
      }
      if (channel.read(received) < 0) {
        throw new EOFException();
      }
      HttpResponse.parse(received.array(), received.position()).ifPresent(this::handle);
    }

    private void handle(HttpResponse response) {
      waiting = false;
      if (response.closes()) {
        drop();
      }
      if (response.status() == 429 || response.status() == 503) {
        refusals++;
        pause();
        return;
      }
      if (response.status() == call.status() && response.body().contains(call.bodyPart())) {
        operations++;
        long nanos = System.nanoTime() - startNanos;
        latencies.recordValue(Math.min(nanos, latencies.getHighestTrackableValue()));
      } else if (errors++ == 0) {
        firstError = new IllegalStateException(call.request() + " got " + response);
      }
      call.onResponse().run();
      sendNext();
    }

    private void drop() {
      dropped++;
      disconnect();
      if (waiting) {
        waiting = false;
        pause();
      }
    }

    private void pause() {
      resumeNanos = System.nanoTime() + RETRY_PAUSE.toNanos();
      paused.add(this);
    }
  }
}
