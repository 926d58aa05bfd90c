package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Reads all rows that {@link StateHash} covers on several threads, and hands them to the calling
 * thread in order. Reading a row costs several times more than digesting it, so this speeds up a
 * hash whose definition is sequential.
 *
 * <p>The family `children` is split into ranges of whole directories. The number of directories in
 * a range adapts, so that a range fits one block. A larger range, such as one huge directory, is
 * read block by block, while the caller processes the previous block.
 *
 * <p>Each block has its own cursor, because a long-lived cursor keeps RocksDB from deleting
 * compacted files. One thread uses an instance, once.
 */
public final class ParallelScan {
  private static final byte[] FIRST = new byte[0];

  /** A block ends with the row that reaches this size. */
  private static final int BLOCK_BYTES = 2 << 20;

  /** Bounds the stretch that one thread reads alone if the directories suddenly become larger. */
  private static final int MAX_RANGE_DIRECTORIES = 4_096;

  /** Receives the blocks in order. */
  public interface Sink {
    /** The block is not empty, and is reused after the call. */
    void accept(RowBlock block) throws IOException, InterruptedException;
  }

  /**
   * A key range whose next block is being read.
   *
   * @param end null at the end of the family
   * @param directories how many the range was given; 0 for the rest of a range, and for other
   *     families
   * @param rest the first key that did not fit the block; null if all did
   */
  private record Range(byte[] end, int directories, RowBlock block, Future<byte[]> rest) {}

  private final RowReader reader;
  private final Workers workers;
  private final int blockBytes;
  private final Deque<Range> ahead = new ArrayDeque<>();
  private final Deque<RowBlock> free = new ArrayDeque<>();
  private int rangeDirectories = 1;

  /**
   * @param reader must not change during the scan
   * @param workers close them before the reader
   */
  public ParallelScan(RowReader reader, Workers workers) {
    this(reader, workers, BLOCK_BYTES);
  }

  ParallelScan(RowReader reader, Workers workers, int blockBytes) {
    this.reader = reader;
    this.workers = workers;
    this.blockBytes = blockBytes;
  }

  /**
   * Scans on new threads, for a caller that does no I/O of its own.
   *
   * @throws CancellationException if the calling thread is interrupted
   */
  public static void forEach(RowReader reader, int threads, Consumer<RowBlock> sink) {
    try (Workers workers = new Workers("state-scan", threads)) {
      new ParallelScan(reader, workers).run(sink::accept);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while reading the inode store");
    }
  }

  /**
   * @throws IOException only if the sink does
   */
  public void run(Sink sink) throws IOException, InterruptedException {
    for (Family family : Family.values()) {
      byte[] from = family == Family.STATE ? null : FIRST;
      while (from != null) {
        int directories = family == Family.CHILDREN ? rangeDirectories : 0;
        byte[] end = directories > 0 ? endOfRange(from, directories) : null;
        ahead.addLast(read(family, from, end, directories));
        from = end;
        while (ahead.size() > 2 * workers.threads()) {
          deliverBlock(sink);
        }
      }
    }
    while (!ahead.isEmpty()) {
      deliverBlock(sink);
    }
  }

  /** The id of the directory that comes so many later, which is the prefix of its entries' keys. */
  private byte[] endOfRange(byte[] from, int directories) {
    try (RowCursor cursor = reader.scan(Family.DIRECTORIES, from, null)) {
      for (int i = 0; i < directories && cursor.valid(); i++) {
        cursor.next();
      }
      return cursor.valid() ? cursor.key() : null;
    }
  }

  private Range read(Family family, byte[] from, byte[] end, int directories) {
    RowBlock block = free.isEmpty() ? new RowBlock() : free.pop();
    block.clear(family);
    return new Range(end, directories, block, workers.submit(() -> fill(block, from, end)));
  }

  private byte[] fill(RowBlock block, byte[] from, byte[] end) {
    // A cursor with an upper bound would fill the block cache, and evict what callers need.
    try (RowCursor cursor = reader.scan(block.family(), from, null)) {
      for (; cursor.valid(); cursor.next()) {
        if (block.length() >= blockBytes) {
          return cursor.key();
        }
        if (!block.add(cursor, end)) {
          break;
        }
      }
    }
    return null;
  }

  private void deliverBlock(Sink sink) throws IOException, InterruptedException {
    Range range = ahead.removeFirst();
    byte[] rest = Workers.await(range.rest());
    RowBlock block = range.block();
    if (rest != null) {
      ahead.addFirst(read(block.family(), rest, range.end(), 0));
    }
    if (range.directories() > 0) {
      // Aim at half a block, so that most ranges fit although directories vary.
      long fitting = (long) range.directories() * (blockBytes / 2) / Math.max(1, block.length());
      int limit = Math.min(MAX_RANGE_DIRECTORIES, 4 * range.directories());
      rangeDirectories = (int) Math.max(1, Math.min(limit, fitting));
    }
    if (block.rows() > 0) {
      sink.accept(block);
    }
    free.push(block);
  }
}
