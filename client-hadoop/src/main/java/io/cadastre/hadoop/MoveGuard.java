package io.cadastre.hadoop;

import java.io.IOException;
import java.net.URI;

/**
 * Stops a move between two mounts of one store from deleting the only copy. Hadoop's {@code
 * FileUtil.copy} and {@code FileContext.Util.copy} compare paths only, and a file system cannot
 * override them. So this class recognizes their calls: one thread opens a file, overwrites it under
 * another path, and deletes the first path recursively. It refuses that one delete.
 */
final class MoveGuard {
  /** Static, because source and destination may belong to different file system objects. */
  private static final ThreadLocal<Copy> CURRENT = new ThreadLocal<>();

  private static final class Copy {
    String source;
    String storeUri;

    /** Null until the source is overwritten under another path. */
    String alias;
  }

  private final URI root;

  MoveGuard(URI root) {
    this.root = root;
  }

  private String url(String path) {
    return root + path.substring(1);
  }

  void opened(String path, String storeUri) {
    Copy copy = new Copy();
    copy.source = url(path);
    copy.storeUri = storeUri;
    CURRENT.set(copy);
  }

  void writing(String path, String storeUri) {
    Copy copy = CURRENT.get();
    if (copy != null
        && !copy.source.equals(url(path))
        && Stores.isSameFile(Stores.path(copy.storeUri), Stores.path(storeUri))) {
      copy.alias = url(path);
    } else {
      CURRENT.remove();
    }
  }

  void checkDelete(String path, boolean recursive) throws IOException {
    Copy copy = CURRENT.get();
    CURRENT.remove();
    if (recursive && copy != null && copy.alias != null && copy.source.equals(url(path))) {
      throw new IOException(
          copy.source
              + " was not deleted after its copy to "
              + copy.alias
              + ", because both are the same file, "
              + copy.storeUri
              + ". To remove it from both paths, delete it again");
    }
  }
}
