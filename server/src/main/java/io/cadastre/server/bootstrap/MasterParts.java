package io.cadastre.server.bootstrap;

import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.server.cache.BlockCache;
import io.cadastre.server.cache.DirectoryCache;
import io.cadastre.server.lock.LockMetrics;
import io.cadastre.server.lock.LockSettings;
import io.cadastre.server.lock.LockTable;
import io.cadastre.server.quorum.FormatRaiser;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The parts of a master on which its promises hang most. A test hands in others, which break a
 * promise on purpose, to see that this is found; no configuration reaches here.
 *
 * @param termFence makes what keeps an entry of one term from taking effect in another
 * @param directoryCache makes the cache of directories of at most so many entries
 * @param lockTables makes the path locks of each term
 * @param clusterTime what cluster time follows while this master leads
 * @param formatLevel the newest format level that this master announces, and lets a cluster reach
 * @param formatDelay how long an upgrade can be undone
 * @param journals opens the journal
 */
record MasterParts(
    Supplier<TermFence> termFence,
    BiFunction<Integer, BlockCache, DirectoryCache> directoryCache,
    LockTables lockTables,
    TimeSource clusterTime,
    int formatLevel,
    Duration formatDelay,
    Journals journals) {
  /** As they are. */
  static final MasterParts DEFAULT =
      new MasterParts(
          TermFence::new,
          DirectoryCache::new,
          LockTable::new,
          TimeSource.system(),
          FormatVersion.LEVEL,
          FormatRaiser.DELAY,
          Journals.RATIS);

  /** The constructor of {@link LockTable}. */
  interface LockTables {
    LockTable of(
        long term,
        LockSettings settings,
        TimeSource time,
        ScheduledExecutorService timer,
        Executor resumer,
        LockMetrics metrics);
  }

  MasterParts withTermFence(Supplier<TermFence> other) {
    return new MasterParts(
        other, directoryCache, lockTables, clusterTime, formatLevel, formatDelay, journals);
  }

  MasterParts withDirectoryCache(BiFunction<Integer, BlockCache, DirectoryCache> other) {
    return new MasterParts(
        termFence, other, lockTables, clusterTime, formatLevel, formatDelay, journals);
  }

  MasterParts withLockTables(LockTables other) {
    return new MasterParts(
        termFence, directoryCache, other, clusterTime, formatLevel, formatDelay, journals);
  }

  MasterParts withClusterTime(TimeSource other) {
    return new MasterParts(
        termFence, directoryCache, lockTables, other, formatLevel, formatDelay, journals);
  }

  MasterParts withFormatLevel(int other) {
    return new MasterParts(
        termFence, directoryCache, lockTables, clusterTime, other, formatDelay, journals);
  }

  MasterParts withFormatDelay(Duration other) {
    return new MasterParts(
        termFence, directoryCache, lockTables, clusterTime, formatLevel, other, journals);
  }

  MasterParts withJournals(Journals other) {
    return new MasterParts(
        termFence, directoryCache, lockTables, clusterTime, formatLevel, formatDelay, other);
  }
}
