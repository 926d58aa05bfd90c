package io.cadastre.hadoop;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * A file that is being written: it is announced to the cluster, its bytes go to the store, and
 * closing it completes it. One that could not be written whole is taken back instead. Of a writer
 * that dies the cluster keeps an incomplete file until that expires. Nobody reads it before it is
 * complete, so it promises no flushing that others would see.
 */
final class NewFile extends OutputStream {
  private final Cluster cluster;
  private final String path;
  private final Object id;
  private FileSystem fileSystem;
  private Path store;
  private FSDataOutputStream bytes;
  private IOException failure;
  private boolean closed;

  /** How a caller wants it. */
  static final class Wish {
    FsPermission mode;
    boolean overwrite;
    boolean parents;
    int bufferSize;
    short replication;
    long blockSize;
    Progressable progress;
  }

  /** Begins a file. */
  NewFile(Cluster cluster, Stores stores, String path, Wish wish) throws IOException {
    this.cluster = cluster;
    this.path = path;
    Map<String, Object> made = announce(wish);
    id = made.get("id");
    try {
      Object storeUri = made.get("storeUri");
      if (storeUri == null) {
        throw new IOException(path + " lies on no mount: no store would hold its bytes");
      }
      Path place = Stores.path(storeUri.toString());
      fileSystem = stores.of(place);
      // What is there under this name, and the cluster does not know, is another program's.
      bytes =
          fileSystem.create(
              place,
              wish.mode,
              false,
              wish.bufferSize,
              replication(wish, place),
              wish.blockSize,
              wish.progress);
      store = place;
    } catch (IOException | RuntimeException e) {
      takeBack(e);
      throw e;
    }
  }

  /**
   * Hadoop passes 1 for a caller who says nothing, and statuses say 1: neither is a wish for a
   * single copy.
   */
  private short replication(Wish wish, Path place) {
    return wish.replication > 1 ? wish.replication : fileSystem.getDefaultReplication(place);
  }

  private Map<String, Object> announce(Wish wish) throws IOException {
    try {
      return announceNew(wish);
    } catch (Refusal e) {
      if (!wish.overwrite || !e.is("ALREADY_EXISTS") || cluster.status(path).isDirectory()) {
        throw e;
      }
      cluster.change("delete", "path", path);
      return announceNew(wish);
    }
  }

  private Map<String, Object> announceNew(Wish wish) throws IOException {
    String mode = Cluster.octal(wish.mode);
    return cluster.change("create", "path", path, "parents", wish.parents, "mode", mode);
  }

  /** Nothing of it stays; what goes wrong meanwhile is added to the failure. */
  private void takeBack(Exception why) {
    try {
      if (store != null) {
        fileSystem.delete(store, false);
      }
      cluster.change("delete", "path", path, "id", id, "cadastreOnly", true);
    } catch (IOException e) {
      why.addSuppressed(e);
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private void run(Step step) throws IOException {
    if (closed) {
      throw new IOException(path + " is closed");
    }
    try {
      step.run();
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public void write(int value) throws IOException {
    run(() -> bytes.write(value));
  }

  @Override
  public void write(byte[] buffer, int offset, int length) throws IOException {
    run(() -> bytes.write(buffer, offset, length));
  }

  @Override
  public void flush() throws IOException {
    run(bytes::flush);
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try {
      bytes.close();
    } catch (IOException e) {
      failure = failure == null ? e : failure;
    }
    if (failure != null) {
      takeBack(failure);
      throw failure;
    }
    cluster.change("complete", "path", path, "id", id);
  }
}
