package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.Workers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Where the chunks of each backup format are, and how they are listed. Format 2 spreads them over
 * 256 directories, because one listing must fit into memory and end within one deadline. Stateless.
 */
final class ChunkFiles {
  /** Listings or deletes in flight. A store allows 8 requests, and the log archive needs some. */
  private static final int REQUESTS = 6;

  private static final Pattern SHARD = Pattern.compile("[0-9a-f]{2}");

  private ChunkFiles() {}

  /** The path of a chunk or of a chunk list. */
  static String path(String folder, int format, String id) {
    return format == 1
        ? folder + Repository.CHUNKS + "/" + id
        : folder + Repository.CHUNKS_2 + "/" + id.substring(0, 2) + "/" + id;
  }

  /**
   * Lists the files of one format.
   *
   * @param visitor gets each file's path and entry, in any order and on any thread, but one call at
   *     a time
   */
  static void list(
      RepositoryFiles files,
      String folder,
      int format,
      BiConsumer<String, RepositoryFiles.Entry> visitor)
      throws IOException {
    Object turn = new Object();
    inParallel(
        directories(files, folder, format),
        directory -> {
          List<RepositoryFiles.Entry> entries = files.list(directory);
          synchronized (turn) {
            for (RepositoryFiles.Entry entry : entries) {
              if (!entry.isDirectory() && Manifest.isHash(entry.name())) {
                visitor.accept(directory + "/" + entry.name(), entry);
              }
            }
          }
        });
  }

  private static List<String> directories(RepositoryFiles files, String folder, int format)
      throws IOException {
    if (format == 1) {
      return List.of(folder + Repository.CHUNKS);
    }
    String top = folder + Repository.CHUNKS_2;
    return files.list(top).stream()
        .filter(entry -> entry.isDirectory() && SHARD.matcher(entry.name()).matches())
        .map(entry -> top + "/" + entry.name())
        .toList();
  }

  /** The files of one format that can be read, with their sizes. */
  static FileSet readable(RepositoryFiles files, String folder, int format) throws IOException {
    FileSet set = new FileSet();
    list(
        files,
        folder,
        format,
        (path, entry) -> {
          if (!entry.isArchived()) {
            set.add(path, entry.bytes());
          }
        });
    return set;
  }

  /** The size of a file, by a listing of its directory; empty if the file is missing. */
  static OptionalLong size(RepositoryFiles files, String file) throws IOException {
    return entry(files, file).stream().mapToLong(RepositoryFiles.Entry::bytes).findFirst();
  }

  static Optional<RepositoryFiles.Entry> entry(RepositoryFiles files, String file)
      throws IOException {
    int slash = file.lastIndexOf('/');
    return files.list(file.substring(0, slash)).stream()
        .filter(entry -> entry.name().equals(file.substring(slash + 1)))
        .findFirst();
  }

  /** Sends a request for each path, several at a time. */
  static <T> void inParallel(List<T> paths, Workers.Task<T> request) throws IOException {
    try {
      Workers.forEach("repository", Math.max(1, Math.min(REQUESTS, paths.size())), paths, request);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the repository");
    }
  }
}
