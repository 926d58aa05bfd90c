package io.cadastre.core.repository;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The storage of a backup repository: small files that are read and written whole. Their paths use
 * slashes, and are relative to its root. Thread-safe.
 */
public interface RepositoryFiles extends AutoCloseable {
  /** The maximum size of a file in a repository. */
  int MAX_BYTES = 16 << 20;

  /**
   * An entry of a directory.
   *
   * @param bytes the size; 0 for a directory
   * @param modifiedMillis by the wall clock of the store that holds the files; 0 if it is unknown
   * @param isArchived whether the file is in an archive storage class, in which reads fail
   */
  record Entry(
      String name, boolean isDirectory, long bytes, long modifiedMillis, boolean isArchived) {
    /** An entry that is not archived. */
    public Entry(String name, boolean isDirectory, long bytes, long modifiedMillis) {
      this(name, isDirectory, bytes, modifiedMillis, false);
    }
  }

  /** Lists a directory's files and subdirectories in name order; empty if it does not exist. */
  List<Entry> list(String directory) throws IOException;

  /**
   * Reads a whole file.
   *
   * @throws java.nio.file.NoSuchFileException if it does not exist
   * @throws IOException also if it is longer than {@link #MAX_BYTES}
   */
  byte[] read(String file) throws IOException;

  /**
   * Creates a file and its missing ancestors, and never replaces a file. The file appears
   * atomically, and is durable when this returns.
   *
   * @return false if the file already exists
   */
  boolean create(String file, byte[] content) throws IOException;

  /**
   * Replaces a file that is known to be damaged. By default this takes two steps, and a failure can
   * leave the file missing instead of damaged.
   */
  default void repair(String file, byte[] content) throws IOException {
    delete(file);
    create(file, content);
  }

  /** Deletes a file if it exists, or an empty directory in a store that has directories. */
  void delete(String file) throws IOException;

  /**
   * As {@link #list}, without the files that were written after this time. A store that keeps
   * versions also lists deleted and replaced files.
   */
  default List<Entry> listAsOf(String directory, long millis) throws IOException {
    return list(directory).stream()
        .filter(entry -> entry.isDirectory() || entry.modifiedMillis() <= millis)
        .toList();
  }

  /** Reads a file that {@link #listAsOf} shows, and fails as {@link #read} does. */
  default byte[] readAsOf(String file, long millis) throws IOException {
    return read(file);
  }

  /** As {@link #create}, and locks the file in the same step. Fails as {@link #lock} does. */
  default boolean createLocked(String file, byte[] content, ObjectLock lock) throws IOException {
    throw noLocks();
  }

  /**
   * Locks a file, and never weakens its present lock.
   *
   * @throws MetadataException UNSUPPORTED if the store has no locks
   */
  default void lock(String file, ObjectLock lock) throws IOException {
    throw noLocks();
  }

  private MetadataException noLocks() {
    return new MetadataException(ErrorCode.UNSUPPORTED, ObjectLock.unsupportedIn(place("")));
  }

  /** Returns a file's location, for messages. */
  String place(String file);

  /** The root, if it is a directory of this machine. */
  default Optional<Path> directory() {
    return Optional.empty();
  }

  /** Frees threads and connections. */
  @Override
  default void close() {}
}
