package io.cadastre.server.sync.trigger;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.queue.SyncMemory;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Resolution;

/**
 * Decides when a large directory or subtree is compared in the background, for reads that have
 * needed only a part of it. Each such read pays one request, and a comparison never costs more than
 * was paid. So a directory that is rarely read, or keeps changing, is not listed again and again.
 * Thread-safe.
 */
public final class PaidLoads {
  private static final int MAX_COUNTED_PATHS = 10_000;

  private final SyncQueue queue;
  private final SyncMemory memory;
  private final Cache<NamespacePath, Long> paidPages =
      Caffeine.newBuilder().maximumSize(MAX_COUNTED_PATHS).executor(Runnable::run).build();

  public PaidLoads(SyncQueue queue, SyncMemory memory) {
    this.queue = queue;
    this.memory = memory;
  }

  public static boolean isSmall(long keys) {
    return keys < 2L * KeyLimits.MAX_KEYS;
  }

  /**
   * Counts a read.
   *
   * @param keys those that are known
   * @param loaded whether all keys were known once. Otherwise each attempt doubles the known ones
   * @return how many entries a comparison may take now; 0 if none is to start
   */
  public long pay(NamespacePath path, long keys, boolean loaded) {
    long allowed = Math.max(2 * keys, 3L * KeyLimits.MAX_KEYS);
    if (isSmall(keys)) {
      return allowed;
    }
    if (paidPages.asMap().merge(path, 1L, Long::sum)
        < (loaded ? keys : allowed) / KeyLimits.MAX_KEYS) {
      return 0;
    }
    paidPages.invalidate(path);
    return allowed;
  }

  /** Counts a listing that has synced only a window, if a mark would have spared its requests. */
  public void afterWindow(Leadership leadership, Read read, SyncProgress ended) {
    // A caller that pages through new entries loads them anyway.
    if (read.interval() == 0
        || read.loadType() == LoadType.ALWAYS
        || !ended.isClean()
        || ended.sum(Count.CREATED) > 0) {
      return;
    }
    Freshness freshness = memory.freshness(leadership);
    try (AppliedView view = leadership.view()) {
      Resolution directory = freshness.rules().directory(view, read.path()).orElse(null);
      if (directory == null
          || queue.running(read.path(), SyncDepth.CHILDREN).isPresent()
          || freshness
              .check(
                  view,
                  new Query(read.path(), SyncDepth.CHILDREN, read.options(), false),
                  leadership.clock().millis())
              .isFresh()) {
        return;
      }
      long keys = Math.max(InodeRow.childCount(directory.row()), 2L * KeyLimits.MAX_KEYS);
      long entries = pay(read.path(), keys, freshness.marks().isListed(view, directory.id()));
      if (entries > 0) {
        var unused =
            queue.submitIfIdle(
                leadership,
                request(read.mount().mount(), read.path(), SyncDepth.CHILDREN, entries));
      }
    }
  }

  /** The comparison that reads have paid for. */
  public static SyncRequest request(
      MountPoint mount, NamespacePath path, SyncDepth depth, long entries) {
    return new SyncRequest(
        mount,
        path,
        depth,
        SyncContext.How.background(SyncContext.How.Origin.PAID_LOAD),
        Demand.EVERYTHING,
        run -> run.limitedToEntries(entries).run());
  }
}
