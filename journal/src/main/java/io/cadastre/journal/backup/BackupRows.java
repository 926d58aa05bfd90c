package io.cadastre.journal.backup;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.store.Family;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * Reads single rows of a backup without restoring it. Only the chunks that can hold them are
 * fetched, one at a time. Methods fail as {@link BackupReader} does. Thread-safe.
 */
public final class BackupRows {
  private final Repository repository;
  private final Backup backup;

  /**
   * @param summary a whole backup of this repository
   * @throws MetadataException UNAVAILABLE if it cannot be read; NOT_FOUND if it was deleted
   */
  public BackupRows(Repository repository, Backup summary) {
    this.repository = repository;
    this.backup = repository.load(summary);
  }

  /** Hands over the key and value of each of these rows that exists. */
  public void find(Family family, Collection<byte[]> keys, BiConsumer<byte[], byte[]> found) {
    NavigableSet<byte[]> wanted = new TreeSet<>(Arrays::compareUnsigned);
    wanted.addAll(keys);
    read(
        family,
        (first, next) -> {
          byte[] key = wanted.ceiling(first);
          return key != null && (next == null || Arrays.compareUnsigned(key, next) < 0);
        },
        (key, value) -> {
          if (wanted.contains(key)) {
            found.accept(key, value);
          }
        });
  }

  /** Hands over the key and value of every row of a family, in order. */
  public void scan(Family family, BiConsumer<byte[], byte[]> rows) {
    read(family, (first, next) -> true, rows);
  }

  /**
   * @param isNeeded gets the first key of a chunk and that of the next one, or null after the last
   */
  private void read(
      Family family, BiPredicate<byte[], byte[]> isNeeded, BiConsumer<byte[], byte[]> rows) {
    ChunkCursor chunks = new ChunkCursor(repository.files(), backup);
    try {
      while (chunks.hasNext()) {
        Manifest.Chunk chunk = chunks.next();
        if (chunk.family() == family) {
          boolean isLast = !chunks.hasNext() || chunks.peek().family() != family;
          byte[] next = isLast ? null : firstKey(chunks.peek());
          if (isNeeded.test(firstKey(chunk), next)) {
            read(chunk, next, rows);
          }
          if (isLast) {
            return;
          }
        }
      }
    } catch (IOException e) {
      throw repository.failed(backup, e);
    }
  }

  private void read(Manifest.Chunk chunk, byte[] next, BiConsumer<byte[], byte[]> rows) {
    try {
      repository.chunk(backup, chunk).read(next, rows::accept);
    } catch (IOException e) {
      throw repository.damaged(backup, chunk, e);
    }
  }

  private static byte[] firstKey(Manifest.Chunk chunk) {
    return HexFormat.of().parseHex(chunk.firstKey());
  }
}
