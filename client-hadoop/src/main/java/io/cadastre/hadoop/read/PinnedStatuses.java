package io.cadastre.hadoop.read;

import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.store.Abfs;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Turns entries into statuses with which one bucket's s3a or ABFS sends no HEAD, and fails each GET
 * that finds another ETag. Each accepts an ETag only in its own status class, which may not be on
 * this jar's class path, and they and their releases differ in whether an ETag has quotes. Both are
 * therefore taken from a status that the file system has returned.
 */
final class PinnedStatuses {
  /** The other streams of s3a cache blocks, so a read does not always reach the bucket. */
  private static final String CLASSIC_STREAM = "org.apache.hadoop.fs.s3a.S3AInputStream";

  private static final Class<String> TEXT = String.class;

  private interface Maker {
    FileStatus status(long length, Path place, String etag) throws ReflectiveOperationException;
  }

  private final Maker maker;
  private final String quote;

  private PinnedStatuses(Maker maker, String sampleEtag) {
    this.maker = maker;
    quote = sampleEtag.startsWith("\"") ? "\"" : "";
  }

  /** Examines a file that was opened after a HEAD. Empty if a GET cannot replace that HEAD. */
  static Optional<PinnedStatuses> like(
      FileSystem store, FileStatus sample, FSDataInputStream opened) {
    String etag = sample instanceof EtagSource ? ((EtagSource) sample).getEtag() : null;
    if (etag == null) {
      return Optional.empty();
    }
    try {
      return (Abfs.isStream(opened) ? ofAbfs(store, sample) : ofS3a(store, sample, opened))
          .map(maker -> new PinnedStatuses(maker, etag));
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }

  private static Optional<Maker> ofS3a(
      FileSystem store, FileStatus sample, FSDataInputStream opened)
      throws ReflectiveOperationException {
    if (!opened.getWrappedStream().getClass().getName().equals(CLASSIC_STREAM)
        || !comparesEtags(store.getConf())
        || encryptsInClient(Stores.unwrapped(store))) {
      return Optional.empty();
    }
    Constructor<? extends FileStatus> constructor =
        sample
            .getClass()
            .getConstructor(long.class, long.class, Path.class, long.class, TEXT, TEXT, TEXT);
    return Optional.of((length, place, etag) ->
        constructor.newInstance(length, 0L, place, Entry.BLOCK_SIZE, "", etag, null));
  }

  private static boolean comparesEtags(Configuration s3a) {
    return s3a.getTrimmed("fs.s3a.change.detection.source", "etag").equalsIgnoreCase("etag")
        && s3a.getTrimmed("fs.s3a.change.detection.mode", "server").matches("(?i)server|client");
  }

  /** If so, an object is longer than its content. */
  private static boolean encryptsInClient(FileSystem s3a) throws ReflectiveOperationException {
    return (Boolean) s3a.getClass().getMethod("isCSEEnabled").invoke(s3a);
  }

  /**
   * The constructor is public from Hadoop 3.4.2 on. If files have encryption contexts, ABFS ignores
   * a status without one.
   */
  private static Optional<Maker> ofAbfs(FileSystem store, FileStatus sample)
      throws ReflectiveOperationException {
    if (!Abfs.comparesEtags(Stores.unwrapped(store))
        || sample.getClass().getMethod("getEncryptionContext").invoke(sample) != null) {
      return Optional.empty();
    }
    Constructor<? extends FileStatus> constructor =
        sample
            .getClass()
            .getConstructor(
                TEXT,
                TEXT,
                FsPermission.class,
                boolean.class,
                long.class,
                boolean.class,
                int.class,
                long.class,
                long.class,
                Path.class,
                TEXT,
                TEXT);
    return Optional.of((length, place, etag) ->
        constructor.newInstance(
            "", "", null, false, length, false, 1, Entry.BLOCK_SIZE, 0L, place, etag, null));
  }

  FileStatus of(Entry file, Path place) throws IOException {
    try {
      return maker.status(file.size(), place, quote + file.etag() + quote);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot create the status of " + place, e);
    }
  }
}
