package io.cadastre.bench.bucket;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import java.util.Optional;

/**
 * Compares the recursive listing of a mount with the computed keys, so that a load is checked
 * without the sync engine. For one thread.
 */
final class MountComparison {
  private final ComputedKeys keys;
  private final String prefix;
  private long files;
  private long directories;
  private long bytes;
  private Optional<String> firstDifference = Optional.empty();

  MountComparison(ComputedKeys keys, String mount) {
    this.keys = keys;
    this.prefix = mount.endsWith("/") ? mount : mount + "/";
  }

  /** Takes the next entry of the listing. */
  void add(FileStatus entry) {
    if (entry.getKind() == InodeKind.DIRECTORY) {
      directories++;
      return;
    }
    long number = files++;
    bytes += entry.getSize();
    if (firstDifference.isPresent()) {
      return;
    }
    String expected = number < keys.files() ? prefix + keys.key(number) : "the end";
    if (!entry.getPath().equals(expected)) {
      firstDifference = Optional.of("Expected " + expected + ", but found " + entry.getPath());
    } else if (entry.getSize() != keys.size(number)) {
      firstDifference =
          Optional.of(expected + " has " + entry.getSize() + " bytes, not " + keys.size(number));
    }
  }

  /** The first difference, once the listing has ended. */
  Optional<String> difference() {
    if (firstDifference.isEmpty() && (files != keys.files() || directories != keys.directories())) {
      return Optional.of(
          "Expected %d files and %d directories, but found %d and %d"
              .formatted(keys.files(), keys.directories(), files, directories));
    }
    return firstDifference;
  }

  /** The totals as {@code fs count} prints them: directories with the root, files and bytes. */
  String totals() {
    return (directories + 1) + " " + files + " " + bytes;
  }
}
