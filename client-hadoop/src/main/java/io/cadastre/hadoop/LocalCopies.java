package io.cadastre.hadoop;

import java.io.IOException;
import org.apache.hadoop.fs.Path;

/** Checks a copy between the namespace and the local disk, which may itself be a mounted store. */
final class LocalCopies {
  private LocalCopies() {}

  /**
   * Refuses to copy a file onto itself, or to move a directory into itself. Both paths are
   * qualified paths in their stores.
   */
  static void check(Path source, Path destination, boolean deletesSource) throws IOException {
    boolean destroys =
        Stores.isSameFile(source, destination)
            || Stores.isSameFile(source, Stores.below(destination, source.getName()));
    for (Path above = destination; deletesSource && above != null; above = above.getParent()) {
      destroys |= Stores.isSameFile(source, above);
    }
    if (destroys) {
      throw new IOException(
          "Cannot copy or move "
              + source
              + " onto or into itself: source and destination lead to the same file"
              + " through a mount. Choose another destination");
    }
  }
}
