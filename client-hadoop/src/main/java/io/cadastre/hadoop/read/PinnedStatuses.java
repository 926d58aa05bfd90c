package io.cadastre.hadoop.read;

import io.cadastre.hadoop.namespace.Entry;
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

/**
 * Turns entries into statuses with which one bucket's s3a sends no HEAD, and fails each GET that
 * finds another ETag. s3a accepts an ETag only in its own status class, which may not be on this
 * jar's class path, and its releases differ in whether an ETag has quotes. Both are therefore taken
 * from a status that it has returned.
 */
final class PinnedStatuses {
  /** The other streams of s3a cache blocks, so a read does not always reach the bucket. */
  private static final String CLASSIC_STREAM = "org.apache.hadoop.fs.s3a.S3AInputStream";

  private final Constructor<? extends FileStatus> constructor;
  private final String quote;

  private PinnedStatuses(FileStatus sample) throws NoSuchMethodException {
    Class<String> text = String.class;
    constructor =
        sample
            .getClass()
            .getConstructor(long.class, long.class, Path.class, long.class, text, text, text);
    quote = ((EtagSource) sample).getEtag().startsWith("\"") ? "\"" : "";
  }

  /** Examines a file that was opened after a HEAD. Empty if a GET cannot replace that HEAD. */
  static Optional<PinnedStatuses> like(
      FileSystem store, FileStatus sample, FSDataInputStream opened) {
    try {
      return opened.getWrappedStream().getClass().getName().equals(CLASSIC_STREAM)
              && sample instanceof EtagSource
              && ((EtagSource) sample).getEtag() != null
              && comparesEtags(store.getConf())
              && !encryptsInClient(Stores.unwrapped(store))
          ? Optional.of(new PinnedStatuses(sample))
          : Optional.empty();
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }

  private static boolean comparesEtags(Configuration s3a) {
    return s3a.getTrimmed("fs.s3a.change.detection.source", "etag").equalsIgnoreCase("etag")
        && s3a.getTrimmed("fs.s3a.change.detection.mode", "server").matches("(?i)server|client");
  }

  /** If so, an object is longer than its content. */
  private static boolean encryptsInClient(FileSystem s3a) throws ReflectiveOperationException {
    return (Boolean) s3a.getClass().getMethod("isCSEEnabled").invoke(s3a);
  }

  FileStatus of(Entry file, Path place) throws IOException {
    String etag = quote + file.etag() + quote;
    try {
      return constructor.newInstance(file.size(), 0L, place, Entry.BLOCK_SIZE, "", etag, null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot call " + constructor, e);
    }
  }
}
