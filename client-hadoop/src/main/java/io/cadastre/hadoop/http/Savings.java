package io.cadastre.hadoop.http;

import java.io.UnsupportedEncodingException;
import java.net.URLEncoder;
import java.util.Iterator;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the mount's balance about lookups that the masters cannot count: those that s3a would have
 * sent, and those that this client adds. A report travels with the next request. Masters ignore it
 * outside buckets. Thread-safe.
 */
public final class Savings {
  private static final String HEADER = "Cadastre-Saved";

  // These two keep the header short.
  private static final int MAX_REPORTED_PATHS = 8;
  private static final int MAX_REPORTED_CHARS = 100;

  private final Map<String, Integer> unreported = new ConcurrentHashMap<>();

  /** The root stands for none. */
  private volatile String lastMissing = "/";

  /**
   * @param requests negative for requests that s3a alone would not have sent
   */
  public void add(String path, int requests) {
    int end =
        path.length() <= MAX_REPORTED_CHARS
            ? path.length()
            : Math.max(1, path.lastIndexOf('/', MAX_REPORTED_CHARS));
    unreported.merge(path.substring(0, end), requests, Integer::sum);
  }

  /** s3a sends a HEAD, and lists the name if it is no object. A master counts the first. */
  public void ofStatusWithoutObject(String path, boolean missing) {
    if (missing) {
      lastMissing = path;
    }
    add(path, 1);
  }

  /**
   * s3a lists the name, and then each ancestor until one exists. Each missing one also costs a
   * HEAD. The client knows of missing ancestors only if it has just looked one up, as committers
   * do.
   */
  public void ofMkdirs(String path, boolean created) {
    String missing = lastMissing;
    int ancestors =
        path.startsWith(missing + "/")
            ? path.substring(missing.length() + 1).split("/", -1).length
            : 0;
    add(path, created ? 3 + 2 * ancestors : 1);
    if (ancestors > 0) {
      lastMissing = "/";
    }
  }

  /** s3a looks the path up, and then either its parent or, if it is missing, its prefix. */
  public void ofDelete(String path) {
    add(path, 2);
  }

  /** s3a looks up both names, and both parents if they differ. */
  public void ofRename(String source, String destination) {
    boolean sameParent =
        source
            .substring(0, source.lastIndexOf('/') + 1)
            .equals(destination.substring(0, destination.lastIndexOf('/') + 1));
    add(source, sameParent ? 3 : 5);
  }

  void report(Map<String, String> headers) throws UnsupportedEncodingException {
    if (unreported.isEmpty()) {
      return;
    }
    StringJoiner items = new StringJoiner(",");
    Iterator<String> paths = unreported.keySet().iterator();
    for (int i = 0; i < MAX_REPORTED_PATHS && paths.hasNext(); i++) {
      String path = paths.next();
      Integer requests = unreported.remove(path);
      if (requests != null) {
        items.add(requests + "=" + URLEncoder.encode(path, "UTF-8").replace("+", "%20"));
      }
    }
    if (items.length() > 0) {
      headers.put(HEADER, items.toString());
    }
  }
}
