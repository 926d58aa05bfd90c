package io.cadastre.journal.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Whole directories, and damage to files. */
public final class TestFiles {
  private TestFiles() {}

  public static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.copy(file, target);
        }
      }
    }
  }

  public static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Turns one byte of a file over; a negative offset counts from the end. */
  public static void flip(Path file, long offset) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int at = (int) (offset < 0 ? bytes.length + offset : offset);
    bytes[at] ^= 0x55;
    Files.write(file, bytes);
  }

  /** The only file in a directory whose name starts and ends like this. */
  public static Path one(Path directory, String prefix, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(f -> f.getFileName().toString().startsWith(prefix))
          .filter(f -> f.getFileName().toString().endsWith(suffix))
          .findFirst()
          .orElseThrow();
    }
  }

  /**
   * The files below a directory that a running master writes, in order. Its temporary files come
   * and go during the walk, and are left out.
   */
  public static List<Path> finished(Path top) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path entry : names(top)) {
      if (Files.isDirectory(entry)) {
        files.addAll(finished(entry));
      } else if (!entry.getFileName().toString().startsWith(".unfinished-")) {
        files.add(entry);
      }
    }
    return files;
  }

  /** What lies in a directory, in order. */
  public static List<Path> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }
}
