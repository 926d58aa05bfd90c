package io.cadastre.journal.tools;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Verifies the storage of a stopped master. It reads everything and changes nothing. It checks the
 * log's checksums and continuity ({@code LogVerify}), the inode store's checksums and structure
 * ({@code StoreVerify}), and that the two match.
 */
public final class JournalVerify {
  static final String REBUILD =
      "keep this storage and rebuild the master (\"Lost disk\" in docs/operating/recovery.md); if"
          + " other masters have the same problem, report it as a bug";

  private JournalVerify() {}

  /** Checks the storage without reporting progress. */
  public static VerifyReport verify(Path storage) {
    return verify(storage, Progress.NONE);
  }

  /**
   * Checks the storage on all cores.
   *
   * @throws MetadataException BUSY if a master runs on the storage; INVALID_ARGUMENT or CORRUPT if
   *     it has no identity that can be read
   */
  public static VerifyReport verify(Path storage, Progress progress) {
    try (StoppedStorage stopped = StoppedStorage.open(storage)) {
      Findings findings = new Findings();
      findings.figure("cluster", stopped.identity().clusterId());
      findings.figure("node", stopped.identity().nodeName());
      try {
        stopped.requireNoForeignLog();
      } catch (MetadataException e) {
        findings.error(e.getMessage(), REBUILD);
      }
      LogVerify log = new LogVerify(findings);
      log.verify(stopped.log(), applied(stopped), stopped.identity().joined());
      if (stopped.hasStore()) {
        verifyStore(stopped, log, findings, progress);
      } else if (log.start() > 0) {
        findings.error(
            "There is no inode store, and the log no longer starts at its first entry", REBUILD);
      } else if (log.end() >= 0) {
        findings.warning(
            "There is no inode store", "it will be rebuilt from the log at the next start");
      }
      return findings.report();
    }
  }

  /** The store's applied index, if it is readable. Damage is reported by a later check. */
  private static long applied(StoppedStorage stopped) {
    if (!stopped.hasStore()) {
      return -1;
    }
    try (RocksInodeStore store = stopped.openStore()) {
      return StoredState.of(store).appliedIndex();
    } catch (StoreException | MetadataException e) {
      return Long.MAX_VALUE;
    }
  }

  private static void verifyStore(
      StoppedStorage stopped, LogVerify log, Findings findings, Progress progress) {
    try (RocksInodeStore store = stopped.openStore()) {
      store.verifyChecksums();
      StoredState state = StoredState.of(store);
      log.verifyApplied(state.appliedTerm(), state.appliedIndex());
      String group = stopped.identity().groupId().toString();
      if (!state.groupId().isEmpty() && !state.groupId().equals(group)) {
        findings.error(
            "The inode store belongs to another cluster (" + state.groupId() + ")",
            "put this master's own files back");
      }
      StateHash hash = verifyRows(store, state, findings, progress);
      findings.figure("rows", hash.rows());
      findings.figure("state hash", hash.hash());
    } catch (StoreException | MetadataException e) {
      findings.error(e.getMessage(), REBUILD);
    }
  }

  /** Checks the structure of the store, and returns its hash. */
  static StateHash verifyRows(
      RocksInodeStore store, StoredState state, Findings findings, Progress progress) {
    long expected = store.rows();
    AtomicLong checked = new AtomicLong();
    StoreVerify structure =
        new StoreVerify(
            store,
            state,
            findings,
            rows -> progress.at("checking", checked.addAndGet(rows), expected));
    try (Workers beside = new Workers("verify-rest", 1)) {
      structure.verifyDirectories();
      Future<?> rest = beside.submit(Executors.callable(structure::verifyRest));
      StateHash hash = StateHash.of(store, rows -> progress.at("hashing", rows, expected));
      Workers.await(rest);
      return hash;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while checking the inode store");
    }
  }
}
