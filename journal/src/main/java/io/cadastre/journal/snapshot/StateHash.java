package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.RowReader;
import java.security.MessageDigest;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * A digest that shows whether two replicas are equal. It is the SHA-256 of the family name, key and
 * value of every row, each prefixed by its length in 4 bytes, in the order of the families and
 * their keys. The family {@code state} is omitted, because it holds positions and not content. The
 * definition never changes, because hashes are recorded in backups and in test data.
 *
 * @param hash in lower-case hexadecimal
 * @param rows the number of rows that were hashed
 */
public record StateHash(String hash, long rows) {
  /** Reads every row, on all cores. */
  public static StateHash of(RowReader reader) {
    return of(reader, rows -> {});
  }

  /** Reads every row on all cores, and reports the number of rows done. */
  public static StateHash of(RowReader reader, LongConsumer progress) {
    return of(reader, Workers.allCores(), progress);
  }

  /**
   * Reads every row on the given number of threads. The calling thread digests them.
   *
   * @param progress receives the number of rows done, every few thousand rows, on the calling
   *     thread; may throw to end the work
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
