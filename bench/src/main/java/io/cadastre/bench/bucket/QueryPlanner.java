package io.cadastre.bench.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Plans a query as an engine does: it lists directories level by level, many at a time. Used by one
 * thread.
 */
final class QueryPlanner implements AutoCloseable {
  private static final int CALLERS = 64;

  /** What the Hadoop client requests for each entry. */
  private static final String FIELDS =
      "path,type,size,mode,owner,group,modifiedMillis,linkTarget,incomplete,acl,aclUnreadable";

  static {
    System.setProperty("http.maxConnections", Integer.toString(CALLERS));
  }

  private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
  private final String bucket;
  private final Lister master;
  private final int filesPerPartition;

  /** The time of a plan, and the requests that the bucket has received for it. */
  record Cost(long millis, long requests) {}

  /**
   * @param bucket the bucket's URL, without a path
   */
  QueryPlanner(String bucket, Lister master, int filesPerPartition) {
    this.bucket = bucket;
    this.master = master;

    this.filesPerPartition = filesPerPartition;
  }

  /**
   * @param levels directories relative to the bucket; the last level has the partitions
   */
  Cost onBucket(List<List<String>> levels) throws IOException, InterruptedException {
    String url = bucket + "/lake?list-type=2&delimiter=/&prefix=";
    return plan(
        levels,
        (path, interval) -> count(url + encode(path + "/"), ".parquet</Key>"),
        Duration.ZERO);
  }

  /** As {@link #onBucket}, through the master with a sync interval. */
  Cost onMaster(List<List<String>> levels, Duration interval)
      throws IOException, InterruptedException {
    return plan(levels, master, interval);
  }

  /** Lists a mount over HTTP, at a master's URL without a path. */
  static Lister overHttp(String master, String mount) {
    String url = master + "/v1/list?fields=" + FIELDS + "&syncInterval=";
    return (path, interval) ->
        count(
            url + interval.toSeconds() + "s&path=" + encode(mount + "/" + path),
            "\"type\":\"file\"");
  }

  private Cost plan(List<List<String>> levels, Lister lister, Duration interval)
      throws IOException, InterruptedException {
    long before = requests();
    long start = System.nanoTime();
    for (int depth = 0; depth < levels.size(); depth++) {
      int files = depth == levels.size() - 1 ? filesPerPartition : 0;
      List<Callable<Void>> listings =
          levels.get(depth).stream()
              .<Callable<Void>>map(path -> () -> check(path, lister.files(path, interval), files))
              .toList();
      for (Future<Void> listing : callers.invokeAll(listings)) {
        try {
          listing.get();
        } catch (ExecutionException e) {
          throw new IOException(e.getCause().getMessage(), e);
        }
      }
    }
    return new Cost((System.nanoTime() - start) / 1_000_000, requests() - before);
  }

  private static int count(String url, String file) throws IOException {
    String body = get(url);
    int files = 0;
    for (int at = body.indexOf(file); at >= 0; at = body.indexOf(file, at + 1)) {
      files++;
    }
    return files;
  }

  private static Void check(String path, int files, int expected) throws IOException {
    if (files != expected) {
      throw new IOException(path + " lists " + files + " files instead of " + expected);
    }
    return null;
  }

  private long requests() throws IOException {
    String first = get(bucket + "/metrics").lines().findFirst().orElseThrow();
    return Long.parseLong(first.substring("requests ".length()));
  }

  private static String get(String url) throws IOException {
    try (InputStream body =
        URI.create(url).toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8);
  }

  @Override
  public void close() {
    callers.shutdownNow();
  }
}
