package io.cadastre.gateway;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;

/**
 * The bounds that all exchanges share. Thread-safe.
 *
 * @param documents the heap of XML documents
 * @param downloads the direct memory of responses that wait for their clients
 */
record ClientMemory(UnreadBytes documents, UnreadBytes downloads) {
  /** The piece that is being written, its encrypted copy, and the store's next piece. */
  static final int WAITING_RESPONSE_BYTES = 3 * Peer.PIECE_BYTES;

  /** Creates the bounds and their gauges. Waiting responses never take all connections. */
  static ClientMemory create(int maxConnections, Metrics metrics) {
    MemoryBudget budget = MemoryBudget.ofProcess();
    long downloadBytes =
        Math.min(
            budget.bytes(MemoryBound.GATEWAY_DOWNLOADS),
            MemoryPool.fairBytes(maxConnections) * WAITING_RESPONSE_BYTES);
    UnreadBytes documents =
        bound(MemoryBound.GATEWAY_DOCUMENTS, budget.bytes(MemoryBound.GATEWAY_DOCUMENTS), metrics);
    UnreadBytes downloads = bound(MemoryBound.GATEWAY_DOWNLOADS, downloadBytes, metrics);
    metrics.count(
        MetricNames.MEMORY_DISCONNECTS, () -> documents.disconnects() + downloads.disconnects());
    return new ClientMemory(documents, downloads);
  }

  private static UnreadBytes bound(MemoryBound bound, long maxBytes, Metrics metrics) {
    UnreadBytes unread = new UnreadBytes(maxBytes);
    metrics.gauge(MetricNames.MEMORY_LIMIT_BYTES, () -> maxBytes, bound.label());
    metrics.gauge(MetricNames.MEMORY_USED_BYTES, unread::usedBytes, bound.label());
    return unread;
  }
}
