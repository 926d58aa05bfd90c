package io.cadastre.server.api.http.transport;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * The connections and the memory for requests that all clients share. Each becomes scarce well
 * before its limit. Connections that make no progress are then closed early, which leaves room for
 * the others. Responses that clients have not read count for their users in {@link UnreadBytes}.
 * Thread-safe.
 */
final class Capacity {
  /** Why the master has closed a connection that its client was using. */
  enum Drop {
    CONNECTION_LIMIT,
    MEMORY_LIMIT,
    SLOW_REQUEST,
    SLOW_READER
  }

  private final Limits limits;
  private final Metrics metrics;
  private final IntSupplier connections;
  private final MemoryPool requests;
  private final UnreadBytes unread;
  private final AtomicLong unreadHere = new AtomicLong();

  Capacity(Limits limits, IntSupplier connections, UnreadBytes unread, Metrics metrics) {
    this.connections = connections;
    this.requests = new MemoryPool(limits.requestBytes());
    this.unread = unread;
    this.limits = limits;
    this.metrics = metrics;
    metrics.gauge(MetricNames.HTTP_CONNECTIONS, connections::getAsInt);
    metrics.gauge(MetricNames.HTTP_BUFFERED_BYTES, () -> requests.usedBytes() + unreadHere.get());
    metrics.gauge(
        MetricNames.MEMORY_USED_BYTES, requests::usedBytes, MemoryBound.HTTP_REQUESTS.label());
    metrics.gauge(
        MetricNames.MEMORY_LIMIT_BYTES, requests::maxBytes, MemoryBound.HTTP_REQUESTS.label());
    for (Drop reason : Drop.values()) {
      count(reason, 0);
    }
  }

  Limits limits() {
    return limits;
  }

  void dropped(Drop reason) {
    count(reason, 1);
  }

  private void count(Drop reason, int drops) {
    metrics
        .counter(MetricNames.HTTP_CONNECTIONS_DROPPED, reason.name().toLowerCase(Locale.ROOT))
        .inc(drops);
  }

  boolean connectionsAreScarce() {
    return connections.getAsInt() > limits.connections() * 9L / 10;
  }

  /**
   * @param disconnect runs on any thread if the connection's unread response must make room
   */
  Account newAccount(Runnable disconnect) {
    return new Account(unread.open(disconnect));
  }

  /** The memory of one connection. Used only on its event loop. */
  final class Account {
    private final MemoryPool.Account request = requests.open();
    private final UnreadBytes.Account response;
    private long input;
    private long output;

    private Account(UnreadBytes.Account response) {
      this.response = response;
    }

    /** Sets the size of what was received; false, with no effect, if that exceeds the limit. */
    boolean trySetInput(long size) {
      if (size < input) {
        request.release(input - size);
      } else if (size > input && !request.tryReserve(size - input)) {
        return false;
      }
      input = size;
      return true;
    }

    /** Sets the size of what the socket has not accepted yet. */
    void setOutput(String user, long size) {
      unreadHere.addAndGet(size - output);
      output = size;
      response.hold(user, size);
    }

    /** The socket has accepted a part of the output. */
    void outputProgressed() {
      if (output > 0) {
        response.progressed();
      }
    }

    void clearOutput() {
      if (output > 0) {
        setOutput(UnreadBytes.UNIDENTIFIED, 0);
      }
    }

    void clear() {
      trySetInput(0);
      clearOutput();
    }

    /** Whether closing this connection would relieve a shortage of memory for requests. */
    boolean holdsScarceMemory() {
      return input > MemoryPool.ALLOWANCE_BYTES && requests.usedBytes() > requests.maxBytes() / 2;
    }
  }
}
