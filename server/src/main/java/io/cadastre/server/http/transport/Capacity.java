package io.cadastre.server.http.transport;

import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connections and the memory that all clients share. Each becomes scarce well before its limit.
 * Connections that make no progress are then closed early, which leaves room for the others.
 * Thread-safe.
 */
final class Capacity {
  /** Each connection may use this much outside the shared limit, so small requests always fit. */
  private static final int ALLOWANCE_BYTES = 8 << 10;

  /** Why the master has closed a connection that its client was using. */
  enum Drop {
    CONNECTION_LIMIT,
    MEMORY_LIMIT,
    SLOW_REQUEST,
    SLOW_READER
  }

  private final Limits limits;
  private final Metrics metrics;
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  Capacity(Limits limits, Metrics metrics) {
    this.limits = limits;
    this.metrics = metrics;
    metrics.gauge(MetricNames.HTTP_CONNECTIONS, connections::get);
    metrics.gauge(MetricNames.HTTP_BUFFERED_BYTES, bytes::get);
    for (Drop reason : Drop.values()) {
      count(reason, 0);
    }
  }

  Limits limits() {
    return limits;
  }

  boolean tryConnect() {
    if (connections.incrementAndGet() > limits.connections()) {
      connections.decrementAndGet();
      return false;
    }
    return true;
  }

  void disconnected() {
    connections.decrementAndGet();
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
    return connections.get() > limits.connections() * 9L / 10;
  }

  Account newAccount() {
    return new Account();
  }

  /** The memory of one connection. Used only on its event loop. */
  final class Account {
    private long input;
    private long output;
    private long reserved;

    /** Sets the size of what was received; false, with no effect, if that exceeds the limit. */
    boolean trySetInput(long size) {
      return trySet(size, output);
    }

    /** The same for what the socket has not accepted yet. */
    boolean trySetOutput(long size) {
      return trySet(input, size);
    }

    void clear() {
      trySet(0, 0);
    }

    /** Whether closing this connection would relieve a shortage of memory. */
    boolean holdsScarceMemory() {
      return reserved > 0 && bytes.get() > limits.bufferedBytes() / 2;
    }

    private boolean trySet(long newInput, long newOutput) {
      long growth = Math.max(0, newInput + newOutput - ALLOWANCE_BYTES) - reserved;
      if (growth != 0 && bytes.addAndGet(growth) > limits.bufferedBytes() && growth > 0) {
        bytes.addAndGet(-growth);
        return false;
      }
      reserved += growth;
      input = newInput;
      output = newOutput;
      return true;
    }
  }
}
