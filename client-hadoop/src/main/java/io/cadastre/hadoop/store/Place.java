package io.cadastre.hadoop.store;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/** Where a path physically is, whether or not it exists. Two names of one file have one place. */
public final class Place {
  private final Path url;
  private final String identity;

  /**
   * @param url in the store's own file system
   * @param identity the cluster's name for it, which is the same for all addresses of a store;
   *     empty if it is unknown
   */
  public Place(Path url, String identity) {
    this.url = url;
    this.identity = identity;
  }

  /** In the store's own file system. */
  public Path url() {
    return url;
  }

  public Optional<java.nio.file.Path> onDisk() {
    return Stores.onDisk(url);
  }

  /** Whether the other place is this one, or below it. */
  public boolean contains(Place other) {
    if (onDisk().isPresent() && other.onDisk().isPresent()) {
      for (java.nio.file.Path above = realPath(other.onDisk().get());
          above != null;
          above = above.getParent()) {
        if (isSameFile(onDisk().get(), above)) {
          return true;
        }
      }
      return false;
    }
    return isWithin(other.url.toString(), url.toString())
        || (!identity.isEmpty() && isWithin(other.identity, identity));
  }

  private static boolean isWithin(String path, String top) {
    return (path + "/").startsWith(top.endsWith("/") ? top : top + "/");
  }

  /** Resolves the symbolic links in the part of a path that exists. */
  public static java.nio.file.Path realPath(java.nio.file.Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path.getParent() == null
          ? path
          : realPath(path.getParent()).resolve(path.getFileName());
    }
  }

  static boolean isSameFile(java.nio.file.Path one, java.nio.file.Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException e) {
      return false; // One of them is absent or inaccessible.
    }
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
