package io.cadastre.server.state.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.block.BlockBuilder;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * Reads the entries of directories as blocks, and caches those within a byte limit.
 *
 * <p><b>Why a view never gets a wrong block.</b> A row changes in two ways. An ordinary change
 * raises the change index in the totals of its directory, so two views with the same index there
 * have the same rows, except for their sync marks. A sync mark is recorded here before its state
 * index is published. So a block serves a view if both have the same change index, and both are at
 * or after the directory's last mark.
 *
 * <p>Thread-safe. It lives as long as its inode store.
 *
 * <p>A read that uses a cached block still passes the read barrier, and the checks of freshness and
 * permissions.
 */
public class BlockCache {
  /** Caches nothing. */
  public static final BlockCache NONE = new BlockCache(0);

  /** A caller that wants fewer entries does not wait for a whole block to be read. */
  private static final int FEW_ENTRIES = 100;

  /** Directories share these slots. A neighbor's mark only costs reading a block again. */
  private static final int MARK_SLOT_BITS = 16;

  private static final int KEY_BYTES = 200;

  private record Key(long directoryId, String after) {}

  private record Cached(EntryBlock block, long changeIndex, long readIndex) {}

  /** Null if the cache is off. */
  private final Cache<Key, Cached> blocks;

  private final AtomicLongArray markIndexes;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /**
   * @param maxBytes of heap; 0 disables the cache
   */
  public BlockCache(long maxBytes) {
    markIndexes = new AtomicLongArray(maxBytes == 0 ? 0 : 1 << MARK_SLOT_BITS);
    // Evicts on the thread that inserts, so that the bound does not depend on another pool's load.
    blocks =
        maxBytes == 0
            ? null
            : Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                .weigher(BlockCache::weight)
                .executor(Runnable::run)
                .build();
  }

  private static int weight(Key key, Cached cached) {
    return KEY_BYTES + 2 * key.after().length() + cached.block().heapBytes();
  }

  /**
   * The next entries of a directory. The block is empty only if it is the last.
   *
   * @param after only greater names are returned; empty for all
   * @param wanted how many entries the caller needs at most. The block may have more or fewer.
   */
  public EntryBlock get(AppliedView view, long directoryId, String after, long wanted) {
    if (blocks == null) {
      return read(view, directoryId, after, wanted);
    }
    Key key = new Key(directoryId, after);
    long changeIndex = changeIndex(view, directoryId);
    Cached cached = blocks.getIfPresent(key);
    if (cached != null
        && cached.changeIndex() == changeIndex
        && markIndexes.get(slot(directoryId)) <= Math.min(cached.readIndex(), view.stateIndex())) {
      hits.increment();
      return cached.block();
    }
    misses.increment();
    boolean few = wanted < FEW_ENTRIES;
    EntryBlock block = read(view, directoryId, after, few ? wanted : Long.MAX_VALUE);
    if ((!few || block.isLast()) && (cached == null || cached.readIndex() <= view.stateIndex())) {
      blocks.put(key, new Cached(block, changeIndex, view.stateIndex()));
    }
    return block;
  }

  /** Tests override it to plant a bug. */
  long changeIndex(AppliedView view, long directoryId) {
    return view.totals(directoryId).changeIndex();
  }

  private static EntryBlock read(AppliedView view, long directoryId, String after, long wanted) {
    BlockBuilder block = new BlockBuilder();
    byte[] from = KeyLayout.after(KeyLayout.child(directoryId, after));
    try (RowCursor rows = view.scan(Family.CHILDREN, from, KeyLayout.afterChildren(directoryId))) {
      for (; rows.valid() && !block.isFull() && block.count() < wanted; rows.next()) {
        block.add(rows.key(), Long.BYTES, rows.value());
      }
      return block.build(!rows.valid());
    }
  }

  /** An entry of this directory gets a sync mark. Call it before that state index is published. */
  void marked(long directoryId, long stateIndex) {
    if (blocks != null) {
      markIndexes.accumulateAndGet(slot(directoryId), stateIndex, Math::max);
    }
  }

  /** Fibonacci hashing: directory ids often have a regular stride. */
  private static int slot(long id) {
    return (int) ((id * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - MARK_SLOT_BITS));
  }

  /** The estimated heap of the cached blocks. */
  public long bytes() {
    return blocks == null ? 0 : blocks.policy().eviction().orElseThrow().weightedSize().orElse(0);
  }

  public LongAdder hits() {
    return hits;
  }

  /** Blocks that were read from the inode store although the cache is on. */
  public LongAdder misses() {
    return misses;
  }
}
