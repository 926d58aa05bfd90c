package io.cadastre.bench.yardstick;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A tree of empty files on this machine. */
public final class LocalTree {
  private LocalTree() {}

  /** Makes the tree, its top included: directories of as many files each. */
  public static void create(Path top, int directories, int filesEach) throws IOException {
    Files.createDirectories(top);
    for (int i = 0; i < directories; i++) {
      Files.createDirectory(top.resolve(directory(i)));
      for (int j = 0; j < filesEach; j++) {
        Files.createFile(top.resolve(file(i, j)));
      }
    }
  }

  private static String directory(int number) {
    return "d%04d".formatted(number);
  }

  /** The name of a file below the top, by its directory and its place in it, both from 0. */
  public static String file(int directory, int number) {
    return directory(directory) + "/file-" + number;
  }
}
