package io.cadastre.ufs.spi;

import io.cadastre.core.repository.ObjectLock;
import java.util.List;

/**
 * Reads and writes Cadastre's own small files, such as backups, below one root of a store. An
 * {@link UnderFileSystemFactory} opens it for one {@link UfsLocation}. It is independent of mounts,
 * whose {@link UnderFileSystem} has no access to file contents.
 *
 * <p><b>Paths</b>, <b>threads</b> and <b>deadlines</b> follow the rules of {@link UnderFileSystem}.
 * In a store with directories, the root must exist, so that an unmounted file system is not
 * mistaken for an empty one.
 *
 * <p><b>Errors</b> are {@link UfsException}s, whose kind says whether anything may have changed.
 * After {@link #create} has failed with UNKNOWN, the whole file may exist, or may appear later.
 */
public interface UfsFiles extends AutoCloseable {
  /** The maximum file size. A file is held in memory, and written in one request where possible. */
  int MOST_BYTES = 16 << 20;

  /** The maximum number of entries in a directory. {@link #list} holds them in about 100 MB. */
  int MOST_ENTRIES = 1_000_000;

  /**
   * An entry of a directory.
   *
   * @param bytes the size; 0 for a directory
   * @param modifiedMillis by the store's clock; 0 for a directory in a store without real
   *     directories
   * @param isArchived whether reads fail until the store has retrieved the file from an archive
   */
  record Entry(
      String name, boolean isDirectory, long bytes, long modifiedMillis, boolean isArchived) {
    /** Creates an entry that can be read immediately. */
    public Entry(String name, boolean isDirectory, long bytes, long modifiedMillis) {
      this(name, isDirectory, bytes, modifiedMillis, false);
    }
  }

  /** Returns a path's full URI, for messages. No I/O. */
  String uriOf(String path);

  /**
   * Lists a directory's files and subdirectories in name order; empty if it does not exist. An
   * entry of any other kind fails the whole listing, because a caller may delete data that no
   * listed file refers to.
   *
   * @throws UfsException NOT_A_DIRECTORY, DENIED, REFUSED (more than {@link #MOST_ENTRIES}, or an
   *     entry such as a symbolic link), UNSUPPORTED, UNAVAILABLE, UNKNOWN
   */
  List<Entry> list(String directory, StoreDeadline deadline);

  /**
   * Reads a whole file.
   *
   * @param mostBytes a longer file is refused; at most {@link #MOST_BYTES}
   * @throws UfsException ABSENT, REFUSED (too long, or not a file), DENIED, UNSUPPORTED,
   *     UNAVAILABLE, UNKNOWN
   */
  byte[] read(String file, int mostBytes, StoreDeadline deadline);

  /**
   * Creates a file and its missing ancestors, and never replaces a file. The file appears
   * atomically, so other readers see all of it or nothing, and is durable when this returns.
   *
   * @param content at most {@link #MOST_BYTES}
   * @return false if the path already exists
   * @throws UfsException NOT_A_DIRECTORY, DENIED, REFUSED (a quota, a full disk), UNSUPPORTED,
   *     UNAVAILABLE, UNKNOWN
   */
  boolean create(String file, byte[] content, StoreDeadline deadline);

  /**
   * Deletes a file if it exists, or an empty directory in a store that has directories.
   *
   * @throws UfsException DENIED, REFUSED, UNSUPPORTED, UNAVAILABLE, UNKNOWN
   */
  void delete(String file, StoreDeadline deadline);

  /**
   * As {@link #list}, without the files that were written after this time. A store that keeps
   * versions lists the last version of each file up to that time, even if the file was deleted.
   */
  default List<Entry> listAsOf(String directory, long millis, StoreDeadline deadline) {
    return list(directory, deadline).stream()
        .filter(entry -> entry.isDirectory() || entry.modifiedMillis() <= millis)
        .toList();
  }

  /** Reads a file that {@link #listAsOf} shows, and fails as {@link #read} does. */
  default byte[] readAsOf(String file, long millis, int maxBytes, StoreDeadline deadline) {
    return read(file, maxBytes, deadline);
  }

  /**
   * As {@link #create}, and locks a new file in the same step.
   *
   * @throws UfsException also UNSUPPORTED if the store has no locks
   */
  default boolean createLocked(
      String file, byte[] content, ObjectLock lock, StoreDeadline deadline) {
    throw noLocks();
  }

  /**
   * Locks a file, and never weakens its present lock.
   *
   * @throws UfsException UNSUPPORTED if the store has no locks; ABSENT, DENIED, REFUSED,
   *     UNAVAILABLE, UNKNOWN
   */
  default void lock(String file, ObjectLock lock, StoreDeadline deadline) {
    throw noLocks();
  }

  private UfsException noLocks() {
    return new UfsException(UfsException.Kind.UNSUPPORTED, ObjectLock.unsupportedIn(uriOf("")));
  }

  /** Frees threads and connections. Idempotent. Running calls may fail with UNAVAILABLE. */
  @Override
  void close();
}
