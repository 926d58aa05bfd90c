package io.cadastre.journal.backup;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.ObjectLock;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes single files from a source to its copy. It writes only content that matches the SHA-256 in
 * the file's name, so the source cannot change a file that the copy has. Thread-safe.
 */
final class CopyTransfer {
  /** A file of the source is missing, damaged or forged. The message names the file. */
  static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  final RepositoryFiles source;
  final RepositoryFiles copy;
  final AtomicLong backups = new AtomicLong();
  final AtomicLong chunks = new AtomicLong();
  final AtomicLong logFiles = new AtomicLong();
  final AtomicLong bytes = new AtomicLong();
  final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Optional<ObjectLock> lock;
  private boolean isSeparate;

  CopyTransfer(RepositoryFiles source, RepositoryFiles copy, Optional<ObjectLock> lock) {
    this.source = source;
    this.copy = copy;
    this.lock = lock;
  }

  /**
   * Fails if a new file of the copy appears in the source. Names cannot show that, because a store
   * may have several endpoints or mount points. The next run removes the probe of a killed one.
   */
  synchronized void requireSeparate() throws IOException {
    if (isSeparate) {
      return;
    }
    String probe = RepositoryCopy.LOCKS + "/probe-" + UUID.randomUUID();
    copy.create(probe, new byte[0]);
    try {
      isSeparate = ChunkFiles.entry(source, nesting() + probe).isEmpty();
    } finally {
      copy.delete(probe);
    }
    if (!isSeparate) {
      throw MetadataException.invalid(
          "repository",
          copy.place("")
              + (nesting().isEmpty() ? " is the source" : " is part of the source")
              + " under another name; choose a place that the masters cannot write");
    }
  }

  /**
   * The directory of the source that the copy would be if their stores were one, with a slash at
   * its end. Empty if the copy's location is not below the source's.
   */
  String nesting() {
    String from = source.place("").replaceAll("/*$", "") + "/";
    String to = copy.place("").replaceAll("/*$", "") + "/";
    return to.startsWith(from) ? to.substring(from.length()) : "";
  }

  /** Reads and verifies a file of the source; empty if the file is gone. */
  Optional<byte[]> fetch(String file) throws IOException {
    Optional<byte[]> content = ListedFile.read(source, file);
    if (content.isPresent() && !matchesName(file, content.get())) {
      throw refused(file, "is damaged: its SHA-256 does not match its name");
    }
    return content;
  }

  /** As {@link #fetch}, for a file that must exist. */
  byte[] require(String file) throws IOException {
    return fetch(file).orElseThrow(() -> refused(file, "is missing"));
  }

  RefusedException refused(String file, String reason) {
    return new RefusedException(source.place(file) + " " + reason);
  }

  /** Writes fetched content and reads it back. Replaces only a damaged or archived file. */
  void store(String file, byte[] content) throws IOException {
    for (int attempt = 0; attempt < 2; attempt++) {
      boolean isNew =
          lock.isPresent()
              ? copy.createLocked(file, content, lock.get())
              : copy.create(file, content);
      if ((isNew || !isArchived(file))
          && (Arrays.equals(copy.read(file), content) || isIntact(file))) {
        bytes.addAndGet(content.length);
        return;
      }
      // Also after the last attempt, or the next run would rely on the file.
      copy.delete(file);
    }
    throw new IOException(copy.place(file) + " does not contain what was written to it");
  }

  /** Reads a file of the copy. An archived file that cannot be read is not intact. */
  boolean isIntact(String file) throws IOException {
    try {
      return matchesName(file, copy.read(file));
    } catch (IOException e) {
      if (isArchived(file)) {
        return false;
      }
      throw e;
    }
  }

  private boolean isArchived(String file) throws IOException {
    return ChunkFiles.entry(copy, file).filter(RepositoryFiles.Entry::isArchived).isPresent();
  }

  private static boolean matchesName(String file, byte[] content) {
    String hash = Sha256.of(content);
    return file.endsWith(hash) || file.endsWith(hash + ".json");
  }
}
