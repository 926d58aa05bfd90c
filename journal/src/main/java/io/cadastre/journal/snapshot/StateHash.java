package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.RowReader;
import java.security.MessageDigest;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * What makes two replicas the same: SHA-256 over (family name, key, value) of every row, each
 * prefixed by its length in 4 bytes, in the order of the families and of their keys. The family
 * `state` is left out: it holds positions, not content. The definition never changes, since hashes
 * are recorded in backups and in test data.
 *
 * @param hash hexadecimal, lower case
 * @param rows rows that went into it
 */
public record StateHash(String hash, long rows) {
  /** Reads every row, on all cores. */
  public static StateHash of(RowReader reader) {
    return of(reader, rows -> {});
  }

  /** As above, with the progress of the method below. */
  public static StateHash of(RowReader reader, LongConsumer progress) {
    return of(reader, Workers.allCores(), progress);
  }

  /**
   * Reads every row on so many threads. The calling thread digests them.
   *
   * @param progress gets the number of rows done, every few thousand rows, on the calling thread;
   *     may throw to end the work
   * @throws CancellationException if the calling thread is interrupted
   */
  public static StateHash of(RowReader reader, int threads, LongConsumer progress) {
    MessageDigest digest = Sha256.digest();
    AtomicLong rows = new AtomicLong();
    ParallelScan.forEach(
        reader,
        threads,
        block -> {
          Sha256.update(digest, block.bytes(), block.length());
          progress.accept(rows.addAndGet(block.rows()));
        });
    return new StateHash(Sha256.hex(digest.digest()), rows.get());
  }
}
