package io.cadastre.hadoop.read;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.store.Abfs;
import io.cadastre.hadoop.store.Stores;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileChecksum;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FutureDataInputStreamBuilder;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.impl.OpenFileParameters;
import org.apache.hadoop.util.functional.FunctionRaisingIOE;
import org.apache.hadoop.util.functional.FutureIO;

/**
 * Opens files in their stores. The cluster's entry may be stale, so the stream is opened with the
 * store's own status: it has the true length, and s3a and ABFS pin its etag. On an exact mount,
 * that is the only check. On a mount that caches, an entry that differs is refreshed. If its length
 * differs, the open fails: the caller may have split the file by that length, and would lose the
 * rest without an error. Thread-safe.
 *
 * <p>That costs one HEAD, as s3a's own {@code open} does. A caller that passes a status or a length
 * expects no HEAD, and no error before its first read. It gets a {@link PinnedStream} where the
 * store's file system can verify the entry with its first GET. So does any caller for which the
 * master has just looked the object up.
 */
public final class Reads {
  /** A store treats this length as the end of the file. Hadoop 3.3.4 has no constant for it. */
  private static final String LENGTH = "fs.option.openfile.length";

  /** Each attempt can hit the short time in which a replacing rename leaves the name absent. */
  private static final int MAX_ATTEMPTS = 10;

  private static final long MAX_PAUSE_MILLIS = 200;

  private final Cluster cluster;
  private final Stores stores;
  private final long commitWaitNanos;
  private final boolean checksIceberg;
  private final boolean checksLength;
  private final boolean opensLazily;

  /** By bucket, from the first file that was opened in it. */
  private final Map<String, Optional<PinnedStatuses>> pinning = new ConcurrentHashMap<>();

  public Reads(Cluster cluster, Stores stores, Configuration configuration) {
    this.cluster = cluster;
    this.stores = stores;
    commitWaitNanos = TimeUnit.MILLISECONDS.toNanos(Settings.commitWaitMillis(configuration));
    checksIceberg = Settings.checksIceberg(configuration);
    checksLength = Settings.checksLength(configuration);
    opensLazily = Settings.opensLazily(configuration);
  }

  /** Returns the entry, or throws if it has no bytes to read. */
  public static Entry readable(Entry file) throws IOException {
    if (!file.isFile()) {
      throw new FileNotFoundException(file.path() + " is not a file");
    } else if (file.isIncomplete()) {
      String message = file.path() + " is not complete: its writer has not finished";
      throw file.isUploading() ? new FileNotFoundException(message) : new IOException(message);
    } else if (file.storeUri().isEmpty()) {
      throw new IOException(file.path() + " is not under a mount, so no store holds its data");
    }
    return file;
  }

  public FSDataInputStream open(String path, OpenFileParameters parameters) throws IOException {
    Entry file = readable(cluster.opening(path));
    Path place = Stores.path(file.storeUri());
    Optional<PinnedStatuses> statuses =
        mayDeferCheck(file, parameters)
            ? pinning.getOrDefault(place.toUri().getAuthority(), Optional.empty())
            : Optional.empty();
    if (!statuses.isPresent()) {
      return openChecked(file, parameters);
    }
    FileStatus listed = statuses.get().of(file, place);
    // The status makes a changed length an error even if another reader refreshes the entry first.
    OpenFileParameters planned =
        file.isExact()
            ? parameters
            : new OpenFileParameters()
                .withMandatoryKeys(parameters.getMandatoryKeys())
                .withOptions(parameters.getOptions())
                .withStatus(listed);
    return new FSDataInputStream(
        new PinnedStream(
            openInStore(stores.of(place), place, listed, parameters), () -> reopen(file, planned)));
  }

  /** Null if the store has no checksums. */
  public FileChecksum checksum(String path, long length) throws IOException {
    return inStore(
        cluster,
        readable(cluster.sourceFile(path)),
        file -> {
          Path place = Stores.path(file.storeUri());
          return stores.of(place).getFileChecksum(place, length);
        });
  }

  /** Whether s3a would open the file without a HEAD. */
  private static boolean isListed(OpenFileParameters parameters) {
    return parameters.getStatus() != null || parameters.getOptions().get(LENGTH) != null;
  }

  /** An empty file needs the HEAD, because s3a sends no GET for it. */
  private boolean mayDeferCheck(Entry file, OpenFileParameters parameters) throws IOException {
    return (isListed(parameters) || opensLazily || file.wasCompared())
        && checksLength
        && file.size() > 0
        && !file.etag().isEmpty()
        && plannedLength(parameters, file.size()) == file.size()
        && !IcebergCheck.appliesTo(file);
  }

  private FSDataInputStream reopen(Entry file, OpenFileParameters parameters) throws IOException {
    try {
      return openChecked(file, parameters);
    } catch (Refusal e) {
      throw e.forHadoop(file.path());
    }
  }

  private FSDataInputStream openChecked(Entry cached, OpenFileParameters parameters)
      throws IOException {
    return inStore(
        cluster,
        cached,
        file -> {
          if (checksIceberg && IcebergCheck.appliesTo(file)) {
            try (FSDataInputStream metadata = open(file, cached.isExact(), parameters)) {
              IcebergCheck.check(file, metadata);
            }
          }
          return open(file, cached.isExact(), parameters);
        });
  }

  /**
   * Accesses a file in its store. The file is "not found" only if the cluster cannot find it
   * either.
   */
  public static <T> T inStore(Cluster cluster, Entry cached, FunctionRaisingIOE<Entry, T> access)
      throws IOException {
    Entry file = cached;
    for (int attempt = 1; ; attempt++) {
      try {
        return access.apply(file);
      } catch (FileNotFoundException e) {
        // Waits for a rename that is replacing the file, and fails if the file is gone.
        file = readable(cluster.refreshChanged(cached));
        if (attempt == MAX_ATTEMPTS) {
          throw unreachable(file, e.getMessage());
        }
      }
    }
  }

  /** Has no cause, because a caller that skips missing files may search the causes. */
  private static IOException unreachable(Entry file, String reason) {
    return new IOException(
        "The cluster has "
            + file.path()
            + ", but this host cannot find it at "
            + file.storeUri()
            + ". Check this host's mounts, endpoint and permissions: "
            + reason);
  }

  private FSDataInputStream open(Entry file, boolean exact, OpenFileParameters parameters)
      throws IOException {
    Path place = Stores.path(file.storeUri());
    FileSystem store = stores.forReading(place);
    if (isListed(parameters)) {
      cluster.savings().add(file.path(), -1);
    }
    FileStatus actual = store.getFileStatus(place);
    if (actual.isDirectory()) {
      throw new FileNotFoundException(file.path() + " is a directory in its store");
    }
    long length = exact ? actual.getLen() : file.size();
    if (!exact && !isSameVersion(file, actual)) {
      if (actual.getLen() == file.size() || !mustMatch(store, place)) {
        cluster.tryRefresh(file.path());
      } else if (file.isInObjectStore()) {
        awaitCommit(file);
      } else {
        checkReplacedByCluster(file);
      }
      actual = store.getFileStatus(place);
      length = actual.getLen();
    }
    long planned = plannedLength(parameters, length);
    if (planned != length && mustMatch(store, place)) {
      throw replaced(file, planned, length);
    }
    FSDataInputStream opened = openInStore(store, place, actual, parameters);
    // Before Hadoop 3.4, ABFS ignores the status and looks the blob up again.
    long streamed = Abfs.length(opened).orElse(length);
    if (streamed != length && checksLength) {
      opened.close();
      cluster.tryRefresh(file.path());
      throw replaced(file, length, streamed);
    }
    String bucket = place.toUri().getAuthority();
    if (file.isInObjectStore() && !pinning.containsKey(bucket)) {
      pinning.put(bucket, PinnedStatuses.like(store, actual, opened));
    }
    return opened;
  }

  private static FSDataInputStream openInStore(
      FileSystem store, Path place, FileStatus status, OpenFileParameters parameters)
      throws IOException {
    FutureDataInputStreamBuilder builder = store.openFile(place).withFileStatus(status);
    for (Map.Entry<String, String> option : parameters.getOptions()) {
      if (option.getKey().equals(LENGTH)) {
        continue;
      }
      if (parameters.getMandatoryKeys().contains(option.getKey())) {
        builder.must(option.getKey(), option.getValue());
      } else {
        builder.opt(option.getKey(), option.getValue());
      }
    }
    return FutureIO.awaitFuture(builder.build());
  }

  /** The length that the caller expects. Hadoop allows a length option that is too large. */
  private static long plannedLength(OpenFileParameters parameters, long length) {
    if (parameters.getStatus() != null) {
      return parameters.getStatus().getLen();
    }
    String option = parameters.getOptions().getTrimmed(LENGTH, "");
    return option.matches("[0-9]{1,18}") ? Math.min(length, Long.parseLong(option)) : length;
  }

  /**
   * Whether a changed length is an error. It is not while a writer has the file open in HDFS: the
   * store's own client also lists a length that is out of date by then.
   */
  private boolean mustMatch(FileSystem store, Path place) throws IOException {
    if (!checksLength) {
      return false;
    }
    try {
      // Hadoop 3.3.4 has this method only in DistributedFileSystem.
      FileSystem raw = Stores.unwrapped(store);
      return (Boolean) raw.getClass().getMethod("isFileClosed", Path.class).invoke(raw, place);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IOException) {
        throw (IOException) e.getCause();
      }
      return true;
    }
  }

  /**
   * Handles a file whose length differs from its entry's. A client of the cluster renames a new
   * inode over the file, and the refresh waits for that rename. In that case, this read has only
   * raced with the write.
   */
  private void checkReplacedByCluster(Entry file) throws IOException {
    Entry now = cluster.refreshChanged(file);
    if (now.id() == file.id() && now.size() != file.size()) {
      throw replaced(file, file.size(), now.size());
    }
  }

  /**
   * Compares ETags if both have one, because an object that s3a has encrypted is longer than its
   * content.
   */
  public static boolean isSameVersion(Entry file, FileStatus actual) throws IOException {
    String etag = actual instanceof EtagSource ? ((EtagSource) actual).getEtag() : null;
    return etag == null || etag.isEmpty() || file.etag().isEmpty()
        ? file.size() == actual.getLen()
        : file.etag().equals(etag.replace("\"", ""));
  }

  /**
   * Handles an object whose length differs from its entry's. If its writer commits it soon, this
   * read has raced with the write, as it could in the bucket itself. Otherwise the entry is stale.
   * The caller may then have split the file by a wrong length, and would silently lose the rest.
   */
  private void awaitCommit(Entry file) throws IOException {
    long end = System.nanoTime() + commitWaitNanos;
    long pauseMillis = 5;
    while (cluster.status(file.path()).changeIndex() == file.changeIndex()) {
      if (System.nanoTime() - end >= 0) {
        long size = cluster.refreshChanged(file).size();
        if (size != file.size()) {
          throw replaced(file, file.size(), size);
        }
        return;
      }
      try {
        Thread.sleep(pauseMillis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("Interrupted while opening " + file.path());
      }
      pauseMillis = Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis);
    }
  }

  private static IOException replaced(Entry file, long listed, long actual) {
    return new IOException(
        file.path()
            + " was replaced in its store: it was listed with "
            + listed
            + " bytes and has "
            + actual
            + ". The listing is up to date now; run the job again. For files that keep growing, set "
            + Settings.LENGTH_CHECK
            + "=false");
  }
}
