package io.cadastre.server.bootstrap;

import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.server.cluster.upgrade.Migration;
import io.cadastre.server.state.cache.BlockCache;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.transaction.lock.LockMetrics;
import io.cadastre.server.transaction.lock.LockSettings;
import io.cadastre.server.transaction.lock.LockTable;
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
 * @param migrationLevel the oldest format level that this master serves
 * @param journals opens the journal
 */
record MasterParts(
    Supplier<TermFence> termFence,
    BiFunction<Integer, BlockCache, DirectoryCache> directoryCache,
    LockTables lockTables,
    TimeSource clusterTime,
    int formatLevel,
    int migrationLevel,
    Journals journals) {
  /** As they are. */
  static final MasterParts DEFAULT =
      new MasterParts(
          TermFence::new,
          DirectoryCache::new,
          LockTable::new,
          TimeSource.system(),
          FormatVersion.LEVEL,
          Migration.LEVEL,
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
        other, directoryCache, lockTables, clusterTime, formatLevel, migrationLevel, journals);
  }

  MasterParts withDirectoryCache(BiFunction<Integer, BlockCache, DirectoryCache> other) {
    return new MasterParts(
        termFence, other, lockTables, clusterTime, formatLevel, migrationLevel, journals);
  }

  MasterParts withLockTables(LockTables other) {
    return new MasterParts(
        termFence, directoryCache, other, clusterTime, formatLevel, migrationLevel, journals);
  }

  MasterParts withClusterTime(TimeSource other) {
    return new MasterParts(
        termFence, directoryCache, lockTables, other, formatLevel, migrationLevel, journals);
  }

  MasterParts withFormatLevels(int oldest, int newest) {
    return new MasterParts(
        termFence, directoryCache, lockTables, clusterTime, newest, oldest, journals);
  }

  MasterParts withJournals(Journals other) {
    return new MasterParts(
        termFence, directoryCache, lockTables, clusterTime, formatLevel, migrationLevel, other);
  }
}
