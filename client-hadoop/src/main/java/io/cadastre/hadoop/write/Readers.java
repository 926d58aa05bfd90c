package io.cadastre.hadoop.write;

import io.cadastre.hadoop.store.Place;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;

/**
 * The descriptors with which this process is about to read a local file. Hadoop does not tell a
 * target's file system the source of a copy. But if such a descriptor has reached the end of the
 * old target when the copy ends, then the target is the source. Finds none without Linux's /proc.
 *
 * <p>Other copies onto the same file cannot be detected. A move from the store's hdfs or s3a URL
 * deletes the file. A copy to its file URL empties it, unless the shell writes a temporary name. A
 * move to its hdfs URL keeps it, and so does one to s3a, unless it was last written in the same
 * second.
 */
final class Readers {
  private static final Path DESCRIPTORS = Paths.get("/proc/self/fd");
  private static final Path POSITIONS = Paths.get("/proc/self/fdinfo");

  private final Path file;
  private final List<Path> descriptors = new ArrayList<>();

  Readers(Path file) {
    this.file = file;
    Path real = Place.realPath(file);
    try (DirectoryStream<Path> all = Files.newDirectoryStream(DESCRIPTORS)) {
      for (Path descriptor : all) {
        if (isAt(descriptor, real, 0)) {
          descriptors.add(descriptor);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // Not Linux.
    }
  }

  boolean haveReadAll() {
    Path real = Place.realPath(file);
    return descriptors.stream().anyMatch(open -> isAt(open, real, file.toFile().length()));
  }

  /** Compares names, because the status of another descriptor could wait for a file server. */
  private static boolean isAt(Path descriptor, Path file, long position) {
    try {
      return Files.readSymbolicLink(descriptor).equals(file)
          && Files.readAllLines(POSITIONS.resolve(descriptor.getFileName()))
              .contains("pos:\t" + position);
    } catch (IOException e) {
      return false; // It has been closed.
    }
  }
}
