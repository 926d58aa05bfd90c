package io.cadastre.server.api.http.transport;

import com.sun.management.UnixOperatingSystemMXBean;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import java.lang.management.ManagementFactory;
import java.time.Duration;

/**
 * What clients may occupy, and for how long.
 *
 * @param connections open connections
 * @param requestBytes memory for large requests, over all connections
 * @param requestTimeout from the first byte of a request to its last
 * @param writeTimeout how long a client may read nothing of its response
 * @param idleTimeout between two requests
 * @param shortageTimeout replaces the other timeouts while connections or memory are scarce
 */
public record Limits(
    int connections,
    long requestBytes,
    Duration requestTimeout,
    Duration writeTimeout,
    Duration idleTimeout,
    Duration shortageTimeout) {
  /** The size of a request's body. */
  public static final int MAX_BODY_BYTES = 1 << 20;

  /** The size of a request line, and of all headers together. Released masters accept as much. */
  static final int MAX_HEAD_BYTES = 380 << 10;

  static final int MAX_HEADERS = 200;

  /** The largest request fits once it is parsed, however small the heap is. */
  private static final long MIN_REQUEST_BYTES = 10 << 20;

  /** A master's limits. Half of its file descriptors are kept for the journal and the stores. */
  public static Limits of(int connections) {
    long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : 0;
    return new Limits(
        descriptors > 0 ? (int) Math.min(connections, descriptors / 2) : connections,
        Math.max(MIN_REQUEST_BYTES, MemoryBudget.ofProcess().bytes(MemoryBound.HTTP_REQUESTS)),
        Duration.ofSeconds(10),
        Duration.ofMinutes(1),
        Duration.ofMinutes(2),
        Duration.ofSeconds(2));
  }

  /** How often a connection checks its timeouts. */
  long checkMillis() {
    long shortest =
        Math.min(
            Math.min(requestTimeout.toMillis(), writeTimeout.toMillis()),
            Math.min(idleTimeout.toMillis(), shortageTimeout.toMillis()));
    return Math.max(1, Math.min(1_000, shortest / 2));
  }
}
