package io.cadastre.hadoop.write;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.store.Stores;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FSDataOutputStreamBuilder;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * Uploads an object to its final key. The store publishes it whole when the stream is closed, so
 * the old object stays until then, and the last writer wins. After that the write has happened: the
 * cluster only records what the store has, and no refusal is reported as if nothing had changed.
 *
 * <p>A conditional upload has the user metadata {@code cadastre-write}, by which the client
 * recognizes its own object if s3a repeats the request.
 */
final class ObjectWrite implements Write {
  /** Sends If-None-Match. An option and a path capability of s3a since Hadoop 3.4.2. */
  private static final String IF_ABSENT = "fs.option.create.conditional.overwrite";

  /**
   * Omits the listing that looks for a directory of this name, which the master has just sent. An
   * option and a path capability of s3a since Hadoop 3.3.5.
   */
  private static final String WITHOUT_LOOKUP = "fs.s3a.create.performance";

  /** The key of the user metadata by which an exclusive write recognizes its own object. */
  private static final String STAMP = "cadastre-write";

  /** What a master gives a new file if the request has no mode. */
  private static final String DEFAULT_MODE = "0644";

  /** Half of the time for which the cluster gives no directory the name of an upload. */
  private static final long RESERVED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final long begunNanos = System.nanoTime();
  private final Cluster cluster;
  private final Announced file;
  private final FileSystem store;
  private final Path place;
  private final String mode;
  private final boolean conditional;
  private final String stamp = UUID.randomUUID().toString();
  private final FSDataOutputStream bytes;

  /** Whether a request that publishes the object may have been sent. */
  private volatile boolean closing;

  ObjectWrite(
      Cluster cluster,
      Announced file,
      FileSystem store,
      Path place,
      NewFile.Wish wish,
      boolean overwrite)
      throws IOException {
    this.cluster = cluster;
    this.file = file;
    this.store = store;
    this.place = place;
    mode = overwrite ? modeForOverwrite(wish) : Cluster.octal(wish.mode);
    conditional = !overwrite && store.hasPathCapability(place, IF_ABSENT);
    FSDataOutputStreamBuilder<?, ?> builder = store.createFile(place);
    builder.recursive().overwrite(overwrite).bufferSize(wish.bufferSize);
    if (wish.progress != null) {
      builder.progress(wish.progress);
    }
    if (conditional) {
      builder.must(IF_ABSENT, "true");
      builder.must("fs.s3a.create.header." + STAMP, stamp);
      cluster.savings().add(file.path(), 2);
    } else if (overwrite && store.hasPathCapability(place, WITHOUT_LOOKUP)) {
      builder.opt(WITHOUT_LOOKUP, "true");
      cluster.savings().add(file.path(), 1);
    }
    bytes = builder.build();
  }

  @Override
  public OutputStream bytes() {
    return bytes;
  }

  @Override
  public void finish() throws IOException {
    checkNoDirectory();
    publish();
    try {
      record();
    } catch (IOException e) {
      throw new IOException(
          "The bytes of "
              + file.path()
              + " were written to "
              + file.storeUri()
              + ", but the cluster has not confirmed the file: "
              + e.getMessage(),
          e);
    }
  }

  /** The object would hide a directory of its name. An incomplete entry reserves the name. */
  private void checkNoDirectory() throws IOException {
    if (file.hasEntry() || System.nanoTime() - begunNanos < RESERVED_NANOS) {
      return;
    }
    if (cluster.tryRefresh(file.path()).filter(Entry::isDirectory).isPresent()) {
      IOException refusal =
          new FileAlreadyExistsException(
              file.path() + " was not written, because it has become a directory");
      discard(refusal);
      throw refusal;
    }
  }

  private void publish() throws IOException {
    closing = true;
    try {
      closeStream();
    } catch (IOException | RuntimeException e) {
      // The key has another writer's object, or ours if only the response was lost.
      file.yieldToStore(e);
      throw e;
    }
  }

  /**
   * s3a repeats a request whose response was lost. The write's own object then fails the condition,
   * or its multipart upload is not found because it has ended.
   */
  private void closeStream() throws IOException {
    try {
      bytes.close();
    } catch (FileNotFoundException e) {
      if (!conditional || !hasOwnStamp()) {
        throw e;
      }
    } catch (IOException e) {
      if (!conditional || !Stores.isFailedPrecondition(e)) {
        throw e;
      } else if (!hasOwnStamp()) {
        throw (IOException)
            new FileAlreadyExistsException(
                    "File exists: " + file.path() + ". Another writer created it concurrently")
                .initCause(e);
      }
    }
  }

  /** Sends one HEAD. It compares only values, because a store may change the case of a key. */
  private boolean hasOwnStamp() throws IOException {
    cluster.savings().add(file.path(), -1);
    byte[] own = stamp.getBytes(StandardCharsets.UTF_8);
    try {
      return store.getXAttrs(place).values().stream().anyMatch(value -> Arrays.equals(value, own));
    } catch (FileNotFoundException e) {
      return false;
    } catch (IOException e) {
      throw new IOException(
          "It is not known whether this write or another one created "
              + file.storeUri()
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private void record() throws IOException {
    if (file.hasEntry()) {
      try {
        file.complete();
        return;
      } catch (Refusal e) {
        // The entry was replaced or deleted during the upload. The object is there all the same.
      }
    }
    try {
      cluster.change("complete", "path", file.path(), "overwrite", true, "mode", mode);
    } catch (Refusal e) {
      // A permission was revoked during the upload, or another
      // program has already removed the object.
      if (!cluster.tryRefresh(file.path()).filter(Entry::isCompleteFile).isPresent()
          && store.exists(place)) {
        throw e;
      }
    }
  }

  /**
   * Null if the caller has chosen no mode, so that a replaced file keeps its owner, group and mode.
   * Only the cluster holds those. A new file must still respect the caller's umask.
   */
  private String modeForOverwrite(NewFile.Wish wish) throws IOException {
    boolean chosen = !wish.defaultMode || wish.isNarrowed(false);
    if (!chosen && Cluster.octal(wish.mode).equals(DEFAULT_MODE)) {
      return null;
    }
    Optional<Entry> old = replacedFile();
    if (old.isPresent() && !chosen) {
      return null;
    } else if (old.isPresent()) {
      wish.limitToReplaced(Access.of(old.get()));
    }
    return Cluster.octal(wish.mode);
  }

  private Optional<Entry> replacedFile() throws IOException {
    try {
      return Optional.of(cluster.status(file.path())).filter(Entry::isCompleteFile);
    } catch (Refusal e) {
      if (e.is("NOT_FOUND")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Never closes the stream: that would publish a part of the file. */
  @Override
  public void discard(Exception cause) {
    try {
      bytes.abort();
    } catch (RuntimeException e) {
      cause.addSuppressed(e);
    }
    if (closing) {
      file.forget(cause);
    } else {
      file.abort(cause);
    }
  }
}
