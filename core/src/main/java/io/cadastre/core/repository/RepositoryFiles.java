package io.cadastre.core.repository;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The bytes of a repository: small whole files, named by paths with slashes, relative to its root.
 * Thread-safe.
 */
public interface RepositoryFiles extends AutoCloseable {
  /** No file of a repository is longer. */
  int MAX_BYTES = 16 << 20;

  /**
   * What is in a directory.
   *
   * @param bytes 0 for a directory
   * @param modifiedMillis wall clock of whoever keeps the files; 0 if that does not say
   */
  record Entry(String name, boolean isDirectory, long bytes, long modifiedMillis) {}

  /** Files and directories in this one, by name; none if it does not exist. */
  List<Entry> list(String directory) throws IOException;

  /**
   * All of a file.
   *
   * @throws java.nio.file.NoSuchFileException if it does not exist
   * @throws IOException also if it is longer than {@link #MAX_BYTES}
   */
  byte[] read(String file) throws IOException;

  /**
   * Makes a file, with the directories above it: as a whole or not at all, and durable when this
   * returns. Never replaces one.
   *
   * @return false if there is one of this name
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

  /** Removes a file if it is there; an empty directory, too, where there are such. */
  void delete(String file) throws IOException;

  /** Where a file is, for people. */
  String place(String file);

  /** The root, if it is a directory of this machine. */
  default Optional<Path> directory() {
    return Optional.empty();
  }

  /** Frees threads and connections. */
  @Override
  default void close() {}
}
