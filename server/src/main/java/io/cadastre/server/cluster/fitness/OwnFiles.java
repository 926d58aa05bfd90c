package io.cadastre.server.cluster.fitness;

import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StorageLock;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Verifies that the files which this master needs for its next start still have their names. Writes
 * to a deleted file succeed, so nothing else would notice. A file counts from the first check that
 * finds it, because Raft creates its files after the checks have started. It opens no file, which
 * could release a lock. For one thread at a time.
 */
final class OwnFiles {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  /** These stay open, so another file under the same name is a loss too. */
  private final List<Path> locks;

  /** An update replaces these. */
  private final List<Path> replaced;

  private final Path log;

  /** The identity of each file that was found, which is null on some file systems. */
  private final Map<Path, Object> found = new HashMap<>();

  /** The log's latest segment that was open for writing; null before the first. */
  private Path segment;

  OwnFiles(StorageDirectory storage, String groupId) {
    log = storage.raft().resolve(groupId).resolve("current");
    locks = List.of(storage.path().resolve(StorageLock.FILE), storage.store().resolve("LOCK"));
    replaced =
        List.of(
            storage.path().resolve(NodeIdentity.FILE),
            storage.store().resolve("CURRENT"),
            log.resolve("raft-meta"));
  }

  /**
   * Returns a file that has lost its name.
   *
   * @throws IOException if the volume does not say
   */
  Optional<Path> lost() throws IOException {
    for (Path file : locks) {
      if (isLost(file, true)) {
        return Optional.of(file);
      }
    }
    for (Path file : replaced) {
      if (isLost(file, false)) {
        return Optional.of(file);
      }
    }
    return isSegmentLost() ? Optional.of(segment) : Optional.empty();
  }

  private boolean isLost(Path file, boolean keepsIdentity) throws IOException {
    try {
      Object identity = identity(file);
      if (keepsIdentity && found.containsKey(file)) {
        return !Objects.equals(found.get(file), identity);
      }
      found.put(file, identity);
      return false;
    } catch (NoSuchFileException e) {
      return found.containsKey(file);
    }
  }

  /** Raft itself renames and deletes segments, but closes them first. Only Linux shows that. */
  private boolean isSegmentLost() throws IOException {
    if (segment != null && !isLost(segment, false)) {
      return false;
    }
    if (segment != null && isOpenWithoutName(found.get(segment))) {
      return true;
    }
    found.remove(segment);
    segment = null;
    try (DirectoryStream<Path> open = Files.newDirectoryStream(log, "log_inprogress_*")) {
      for (Path file : open) {
        found.put(file, identity(file));
        segment = file;
      }
    } catch (NoSuchFileException e) {
      // Raft has not started, or has just closed the segment.
    }
    return false;
  }

  private boolean isOpenWithoutName(Object identity) throws IOException {
    if (identity == null || !Files.isDirectory(DESCRIPTORS)) {
      return false;
    }
    String deleted = segment.getFileName() + " (deleted)";
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
      for (Path descriptor : descriptors) {
        try {
          if (Files.readSymbolicLink(descriptor).toString().endsWith(deleted)
              && identity.equals(identity(descriptor))) {
            return true;
          }
        } catch (NoSuchFileException closed) {
          // Another thread has closed this descriptor meanwhile.
        }
      }
    }
    return false;
  }

  private static Object identity(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }
}
