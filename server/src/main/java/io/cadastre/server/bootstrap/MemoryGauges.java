package io.cadastre.server.bootstrap;

import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.MemoryLimits;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.memory.PageMemory;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Leadership;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Publishes the limit and the use of a master's memory bounds. The HTTP port publishes its own
 * limit and use, and the state of a term's syncs publishes its use. Stateless.
 */
final class MemoryGauges {
  private MemoryGauges() {}

  static void register(
      Configuration configuration,
      Metrics metrics,
      JournalParts parts,
      MountedFileSystems stores,
      UnreadBytes unread) {
    for (MemoryBound bound : MemoryBound.values()) {
      if (bound.area().isOfMaster() && bound != MemoryBound.HTTP_REQUESTS) {
        long limit = MemoryLimits.bytes(configuration, bound);
        metrics.gauge(MetricNames.MEMORY_LIMIT_BYTES, () -> limit, bound.label());
      }
    }
    DirectoryCache cache = parts.cache();
    used(metrics, MemoryBound.LIST_CACHE, cache.blocks()::bytes);
    used(metrics, MemoryBound.DIRECTORY_CACHE, cache::size);
    used(
        metrics,
        MemoryBound.SUBDIRECTORY_INDEX,
        () -> (cache.facts().invalidBelow().size() + cache.facts().arrivedBelow().size()) / 2);
    used(metrics, MemoryBound.KEY_HISTORY, leading(parts, term -> term.keys().bytes()));
    used(metrics, MemoryBound.JOURNAL_QUEUE, leading(parts, term -> term.writer().queuedBytes()));
    used(metrics, MemoryBound.APPLY_QUEUE, () -> parts.journal().engine().queuedBytes());
    used(metrics, MemoryBound.APPLY_ROWS, () -> parts.journal().engine().rememberedBytes());
    used(metrics, MemoryBound.LISTING_SORT, stores::sortBytes);
    used(metrics, MemoryBound.STORE_PAGES, PageMemory.ofProcess()::usedBytes);
    used(metrics, MemoryBound.UNREAD_RESPONSES, unread::usedBytes);
    metrics.count(MetricNames.MEMORY_DISCONNECTS, unread::disconnects);
  }

  /** Creates the pool of a bound, and publishes its use. */
  static MemoryPool pool(Configuration configuration, MemoryBound bound, Metrics metrics) {
    MemoryPool pool = new MemoryPool(MemoryLimits.bytes(configuration, bound));
    used(metrics, bound, pool::usedBytes);
    return pool;
  }

  /**
   * @param items in the unit of {@link MemoryBound#bytesOf}
   */
  static void used(Metrics metrics, MemoryBound bound, LongSupplier items) {
    metrics.gauge(
        MetricNames.MEMORY_USED_BYTES, () -> bound.bytesOf(items.getAsLong()), bound.label());
  }

  private static LongSupplier leading(JournalParts parts, ToLongFunction<Leadership> value) {
    return () -> {
      Leadership leadership = parts.role().current();
      return leadership == null ? 0 : value.applyAsLong(leadership);
    };
  }
}
