package io.cadastre.journal.tools;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.raft.storage.LogEnd;
import io.cadastre.journal.raft.storage.LogSegments;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.snapshot.ParallelScan;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Figures of a stopped master's storage.
 *
 * @param logStart first index of the log, -1 if it has none
 * @param logEnd last index of the log, -1 if it has none
 * @param appliedIndex Raft index up to which the store has applied the log, -1 if none of it
 * @param clusterMillis cluster time of the last applied entry, UTC milliseconds
 * @param rows rows of each family, counted
 * @param bytes what each family takes on disk, about
 */
public record JournalStat(
    NodeIdentity identity,
    long logStart,
    long logEnd,
    List<SegmentFile> segments,
    long appliedTerm,
    long appliedIndex,
    long indexBase,
    long formatLevel,
    long recoveryEpoch,
    long clusterMillis,
    long nextInodeId,
    Map<Family, Long> rows,
    Map<Family, Long> bytes) {
  private static final byte[] FIRST = new byte[0];

  /** A file of the log; the end is -1 for the one that is still written. */
  public record SegmentFile(String name, long start, long end, long bytes) {}

  /** As below, without progress. */
  public static JournalStat of(Path storage) {
    return of(storage, Progress.NONE);
  }

  /**
   * Reads a storage, and counts its rows on all cores.
   *
   * @throws MetadataException BUSY if a master runs on it; CORRUPT if it cannot be read
   */
  public static JournalStat of(Path storage, Progress progress) {
    try (StoppedStorage stopped = StoppedStorage.open(storage)) {
      LogSegments log = stopped.log();
      Map<Family, Long> rows = new EnumMap<>(Family.class);
      Map<Family, Long> bytes = new EnumMap<>(Family.class);
      StoredState state = new StoredState(0, -1, "", "", 0, 0, 0, 0, 0, 0);
      if (stopped.hasStore()) {
        try (RocksInodeStore store = stopped.openStore()) {
          state = StoredState.of(store);
          rows.putAll(count(store, progress));
          for (Family family : Family.values()) {
            bytes.put(family, store.property(family, "rocksdb.total-sst-files-size"));
          }
        }
      }
      return new JournalStat(
          stopped.identity(),
          log.start(),
          end(log, state.appliedIndex()),
          log.segments().stream()
              .map(s ->
                  new SegmentFile(s.file().getFileName().toString(), s.start(), s.end(), s.bytes()))
              .toList(),
          state.appliedTerm(),
          state.appliedIndex(),
          state.indexBase(),
          state.formatLevel(),
          state.recoveryEpoch(),
          state.clusterMillis(),
          state.nextInodeId(),
          rows,
          bytes);
    }
  }

  private static long end(LogSegments log, long applied) {
    try {
      OptionalLong kept = LogEnd.mendedAt(log, applied);
      return kept.isPresent() ? kept.getAsLong() : log.end();
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.CORRUPT, "The last segment of the Raft log is damaged: " + e.getMessage(), e);
    }
  }

  private static Map<Family, Long> count(RocksInodeStore store, Progress progress) {
    Map<Family, Long> rows = new EnumMap<>(Family.class);
    for (Family family : Family.values()) {
      rows.put(family, 0L);
    }
    try (RowCursor cursor = store.scan(Family.STATE, FIRST, null)) {
      for (; cursor.valid(); cursor.next()) {
        rows.merge(Family.STATE, 1L, Long::sum);
      }
    }
    long expected = store.rows();
    AtomicLong done = new AtomicLong();
    ParallelScan.forEach(
        store,
        Workers.allCores(),
        block -> {
          rows.merge(block.family(), (long) block.rows(), Long::sum);
          progress.at("counting", done.addAndGet(block.rows()), expected);
        });
    return rows;
  }
}
