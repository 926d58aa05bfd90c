package io.cadastre.hadoop.store;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UnsupportedFileSystemException;
import org.apache.hadoop.io.MultipleIOException;
import org.apache.hadoop.security.UserGroupInformation;

/**
 * The file systems that have the bytes, with the engine's own settings and credentials for them.
 * They belong to one user, whoever runs the calling thread. Thread-safe.
 */
public final class Stores implements Closeable {
  private static final String END_OF_SCHEME = "://";
  private static final String UNVERIFIED = "unverified ";

  private final Configuration configuration;
  private final UserGroupInformation user;
  private final BucketSettings buckets;
  private final Class<? extends FileSystem> client;

  /** Those that Hadoop does not cache, by scheme and authority. Nobody else closes them. */
  private final Map<String, FileSystem> uncached = new HashMap<>();

  private volatile boolean verifiesChecksums = true;

  /**
   * @param client this client's own file system, which would call itself if it were a store's
   */
  public Stores(
      Configuration configuration,
      UserGroupInformation user,
      BucketSettings buckets,
      Class<? extends FileSystem> client) {
    this.client = client;
    this.buckets = buckets;
    this.configuration = configuration;
    this.user = user;
  }

  /** Whether the store speaks the S3 protocol, so that s3a opens it. */
  public static boolean isS3(String storeUri) {
    return storeUri.startsWith("s3://") || storeUri.startsWith("s3a://");
  }

  /** The scheme and the authority of a store URI. */
  static String storeOf(String storeUri) {
    int path = storeUri.indexOf('/', storeUri.indexOf(END_OF_SCHEME) + END_OF_SCHEME.length());
    return path < 0 ? storeUri : storeUri.substring(0, path);
  }

  public static boolean isInHdfs(Path place) {
    return place.toUri().getScheme().endsWith("hdfs");
  }

  /** Whether s3a reports another ETag than expected. Its class may not be on our class path. */
  public static boolean isFailedPrecondition(Exception e) {
    return e.getClass().getSimpleName().equals("RemoteFileChangedException");
  }

  /** Removes wrappers such as the one that Trino puts around every file system. */
  public static FileSystem unwrapped(FileSystem store) {
    return store instanceof FilterFileSystem && !(store instanceof LocalFileSystem)
        ? unwrapped(((FilterFileSystem) store).getRawFileSystem())
        : store;
  }

  /**
   * A store's URI as a path of its Hadoop file system.
   *
   * @param storeUri as the cluster gives it: taken literally, nothing in it is escaped
   */
  public static Path path(String storeUri) {
    int scheme = storeUri.indexOf(END_OF_SCHEME);
    int authority = scheme + END_OF_SCHEME.length();
    int path = storeUri.indexOf('/', authority);
    String name = storeUri.substring(0, scheme);
    return new Path(
        name.equals("s3") ? "s3a" : name,
        path == authority
            ? null
            : storeUri.substring(authority, path < 0 ? storeUri.length() : path),
        path < 0 ? "/" : storeUri.substring(path));
  }

  /** Unlike {@code new Path(parent, child)}, accepts an empty child and one with a colon. */
  public static Path below(Path directory, String relative) {
    URI uri = directory.toUri();
    return new Path(uri.getScheme(), uri.getAuthority(), uri.getPath() + "/" + relative);
  }

  /** A path in one spelling. Hadoop keeps the slash at the end of one that was made from a URI. */
  public static Path qualified(FileSystem files, Path path) {
    Path qualified = files.makeQualified(path);
    return qualified.toUri().getPath().endsWith("/") ? below(qualified, "") : qualified;
  }

  /** Empty for a path in another store, and for a name that the JVM's locale cannot encode. */
  public static Optional<java.nio.file.Path> onDisk(Path place) {
    URI uri = place.toUri();
    try {
      return "file".equals(uri.getScheme())
          ? Optional.of(new File(uri.getPath()).toPath())
          : Optional.empty();
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /**
   * Whether a job may need a delegation token of a store. Opening ABFS to find out would sign in to
   * Azure, with retries, for every job.
   */
  public boolean mayIssueTokens(Path store) {
    return !Abfs.opens(store.toUri()) || Abfs.issuesTokens(store.toUri(), configuration);
  }

  /**
   * The file system of such a path.
   *
   * @throws UnsupportedFileSystemException if this engine has none for its scheme
   */
  public FileSystem of(Path store) throws IOException {
    URI uri = store.toUri();
    try {
      boolean cached =
          !configuration.getBoolean("fs." + uri.getScheme() + ".impl.disable.cache", false);
      Optional<Configuration> completed =
          uri.getScheme().equals("s3a") ? buckets.of(uri.getAuthority()) : Optional.empty();
      FileSystem found =
          cached && !completed.isPresent()
              ? get(uri, () -> FileSystem.get(uri, configuration))
              : getOnce("", uri, completed);
      FileSystem inner = unwrapped(found);
      if (client.isInstance(inner)) {
        throw new IOException(
            "fs."
                + uri.getScheme()
                + ".impl must name the store's own file system, because Cadastre uses it to access "
                + uri);
      }
      // LocalFileSystem writes .crc files beside the data, which the cluster does not know.
      return inner instanceof LocalFileSystem ? ((LocalFileSystem) inner).getRaw() : found;
    } catch (UnsupportedFileSystemException | NoSuchMethodError | NoClassDefFoundError e) {
      throw unsupported(uri, e);
    } catch (RuntimeException e) {
      if (e.getCause() instanceof ClassNotFoundException) {
        throw unsupported(uri, e);
      }
      throw e;
    }
  }

  public void setVerifyChecksum(boolean verify) {
    verifiesChecksums = verify;
  }

  /** The file system that opens such a path. Other callers of Hadoop's cached one still verify. */
  public FileSystem forReading(Path file) throws IOException {
    if (verifiesChecksums || !isInHdfs(file)) {
      return of(file);
    }
    FileSystem own = getOnce(UNVERIFIED, file.toUri(), Optional.of(configuration));
    own.setVerifyChecksum(false);
    return own;
  }

  /**
   * Hadoop's cache ignores the configuration, so a file system with completed settings stays out of
   * it.
   */
  private synchronized FileSystem getOnce(
      String purpose, URI uri, Optional<Configuration> completed) throws IOException {
    String key = purpose + uri.getScheme() + END_OF_SCHEME + uri.getAuthority();
    if (!uncached.containsKey(key)) {
      uncached.put(
          key,
          get(
              uri,
              () ->
                  completed.isPresent()
                      ? FileSystem.newInstance(uri, completed.get())
                      : FileSystem.get(uri, configuration)));
    }
    return uncached.get(key);
  }

  private FileSystem get(URI uri, PrivilegedExceptionAction<FileSystem> opener) throws IOException {
    try {
      return user.doAs(opener);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while opening the file system of " + uri);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    List<IOException> failures = new ArrayList<>();
    for (FileSystem store : uncached.values()) {
      try {
        store.close();
      } catch (IOException e) {
        failures.add(e);
      }
    }
    uncached.clear();
    if (!failures.isEmpty()) {
      throw MultipleIOException.createIOException(failures);
    }
  }

  private static IOException unsupported(URI store, Throwable cause) {
    String jar =
        store.getScheme().equals("s3a")
            ? "; add hadoop-aws to the class path (in Trino, trino-s3a.jar: see docs/clients/trino.md)"
            : Abfs.opens(store) ? "; add hadoop-azure and its dependencies to the class path" : "";
    return (IOException)
        new UnsupportedFileSystemException(
                "The data is in "
                    + store
                    + ", and this engine has no file system for "
                    + store.getScheme()
                    + jar)
            .initCause(cause);
  }
}
