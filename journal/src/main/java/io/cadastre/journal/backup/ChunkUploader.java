package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.util.Arrays;

/**
 * Puts chunks and chunk lists into a repository, unless it has them. It reads back every file that
 * it writes and a sample of the others, and replaces those that are damaged or archived.
 * Thread-safe.
 */
final class ChunkUploader {
  /** One in so many of the files that exist already is read back. */
  private static final int SAMPLED = 16;

  enum Outcome {
    NEW,
    REUSED,
    REPAIRED
  }

  private final RepositoryFiles files;
  private final String folder;
  private final int format;
  private final FileSet listed;
  private final int sample;

  /**
   * Lists the repository's files of this format.
   *
   * @param seed selects the sample
   */
  ChunkUploader(RepositoryFiles files, String folder, int format, long seed) throws IOException {
    this.files = files;
    this.folder = folder;
    this.format = format;
    this.listed = ChunkFiles.readable(files, folder, format);
    this.sample = (int) Math.floorMod(seed / 1_000, (long) SAMPLED);
  }

  int format() {
    return format;
  }

  /** Saves a chunk, whose id is the SHA-256 of the content. */
  Outcome put(String id, byte[] content) throws IOException {
    return put(id, content, Character.digit(id.charAt(0), 16) == sample);
  }

  /** As {@link #put}, but a file that exists is always read back. */
  Outcome putChecked(String id, byte[] content) throws IOException {
    return put(id, content, true);
  }

  private Outcome put(String id, byte[] content, boolean checks) throws IOException {
    String file = ChunkFiles.path(folder, format, id);
    if (listed.contains(file, content.length)) {
      if (!checks || isSame(file, content)) {
        return Outcome.REUSED;
      }
    } else if (files.create(file, content)) {
      requireSame(file, content);
      return Outcome.NEW;
    }
    // Another backup may just have written or repaired it, and one bad read does not prove damage.
    boolean isListed =
        ChunkFiles.entry(files, file)
            .filter(entry -> entry.bytes() == content.length && !entry.isArchived())
            .isPresent();
    if (isListed && isSame(file, content)) {
      return Outcome.REUSED;
    }
    files.repair(file, content);
    requireSame(file, content);
    return Outcome.REPAIRED;
  }

  private boolean isSame(String file, byte[] content) throws IOException {
    return Arrays.equals(files.read(file), content);
  }

  private void requireSame(String file, byte[] content) throws IOException {
    if (!isSame(file, content)) {
      throw new IOException(files.place(file) + " does not contain what was written to it");
    }
  }
}
