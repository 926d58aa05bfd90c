package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The chunks of a backup of any format, in order. Only one chunk list is in memory at a time. One
 * thread uses it at a time.
 */
final class ChunkCursor {
  /** A chunk list is missing or damaged. The message names the file. */
  static final class DamagedListException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedListException(String message) {
      super(message);
    }
  }

  private final RepositoryFiles files;
  private final Backup backup;
  private final Iterator<Manifest.ChunkList> lists;
  private final Deque<Manifest.Chunk> chunks;

  ChunkCursor(RepositoryFiles files, Backup backup) {
    this.files = files;
    this.backup = backup;
    this.lists = backup.manifest().chunkLists().iterator();
    this.chunks = new ArrayDeque<>(backup.manifest().chunks());
  }

  /**
   * Whether there is another chunk.
   *
   * @throws DamagedListException if a chunk list is missing or damaged
   * @throws IOException if a chunk list cannot be read now
   * @throws Manifest.NewerException if a chunk list names an unknown column family
   */
  boolean hasNext() throws IOException {
    while (chunks.isEmpty() && lists.hasNext()) {
      chunks.addAll(read(lists.next()));
    }
    return !chunks.isEmpty();
  }

  /** The next chunk, without moving on. {@link #hasNext} must have returned true. */
  Manifest.Chunk peek() {
    return chunks.getFirst();
  }

  /** {@link #hasNext} must have returned true. */
  Manifest.Chunk next() {
    return chunks.removeFirst();
  }

  private List<Manifest.Chunk> read(Manifest.ChunkList list) throws IOException {
    String file = backup.file(list.id());
    String subject = "the chunk list " + files.place(file);
    Optional<byte[]> content = ListedFile.read(files, file);
    if (content.isEmpty()) {
      throw new DamagedListException(subject + " is missing");
    }
    if (!Sha256.of(content.get()).equals(list.id())) {
      throw new DamagedListException(subject + " is damaged: its SHA-256 does not match its name");
    }
    try {
      return Manifest.chunksOf(
          new String(content.get(), StandardCharsets.UTF_8), backup.manifest().source().release());
    } catch (IllegalArgumentException e) {
      throw new DamagedListException(subject + " is damaged: " + e.getMessage());
    }
  }
}
