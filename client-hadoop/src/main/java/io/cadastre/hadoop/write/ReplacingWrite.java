package io.cadastre.hadoop.write;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import java.io.IOException;
import java.io.OutputStream;
import java.util.UUID;

/**
 * Replaces a file where the store cannot: writes a hidden file beside it, and has the cluster
 * rename that over it. That happens at the end, or at the first hflush or hsync. The old file stays
 * until then, also if the writer dies.
 */
final class ReplacingWrite implements Write {
  private final Cluster cluster;
  private final Announced temporary;
  private final Write write;
  private final String path;

  /**
   * @param write of the temporary file
   */
  ReplacingWrite(Cluster cluster, Announced temporary, Write write, String path) {
    this.cluster = cluster;
    this.temporary = temporary;
    this.write = write;
    this.path = path;
  }

  /** A new name in the same directory. Engines skip names that start with a dot. */
  static String temporaryPath(String path) {
    return path.substring(0, path.lastIndexOf('/')) + "/.cadastre-" + UUID.randomUUID() + ".tmp";
  }

  @Override
  public OutputStream bytes() {
    return write.bytes();
  }

  @Override
  public void keep() throws IOException {
    if (!isRenamed() && !cluster.kinds().isObjectStore(temporary.storeUri())) {
      temporary.replace(path);
      write.keep();
    }
  }

  private boolean isRenamed() {
    return temporary.path().equals(path);
  }

  @Override
  public void finish() throws IOException {
    if (isRenamed()) {
      write.finish();
      return;
    }
    try {
      write.finish();
    } catch (IOException | RuntimeException e) {
      temporary.delete(e);
      throw e;
    }
    try {
      cluster.replace(temporary.path(), path);
    } catch (Refusal e) {
      // Only after a refusal: a rename of unknown outcome may have removed the old file already.
      temporary.delete(e);
      throw e;
    }
  }

  @Override
  public void discard(Exception cause) {
    write.discard(cause);
    if (!isRenamed()) {
      // Its random name proves that the file is ours, even if the store cannot.
      temporary.delete(cause);
    }
  }
}
