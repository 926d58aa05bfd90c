package io.cadastre.hadoop.namespace;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.http.Response;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;

/**
 * The entries in one response of {@code /v1/list}. Its last line says that nothing is missing; a
 * response that ends without it fails. For one thread.
 */
final class ListResponse implements Closeable {
  /**
   * Callers often drop an iterator without closing it. Reading ahead frees the connection and the
   * master's view of every shorter listing before the caller sees its first entry.
   */
  static final int READ_AHEAD_ENTRIES = 1_000;

  private final String path;
  private final long earlierEntries;
  private final Response response;
  private final BlockDecoder decoder;
  private final Deque<ListedEntry> ahead = new ArrayDeque<>();
  private long entries;
  private Map<String, Object> lastLine = Collections.emptyMap();
  private boolean ended;
  private IOException failure;
  private boolean resumable = true;

  /**
   * Reads the first entries. It fails unless there is one or the listing ends, so that each resumed
   * request makes progress.
   *
   * @param after the last entry of earlier responses; null if this is the first
   * @param earlierEntries the number of entries in earlier responses
   */
  ListResponse(String path, Response response, ListedEntry after, long earlierEntries)
      throws IOException {
    this.path = path;
    this.earlierEntries = earlierEntries;
    this.response = response;
    decoder = new BlockDecoder(response);
    readAhead();
    if (ahead.isEmpty() && failure != null) {
      throw failure;
    } else if (after != null && !ahead.isEmpty() && ahead.peek().path().equals(after.path())) {
      close();
      throw new IOException("The server has repeated " + after.path() + " in a resumed listing");
    }
  }

  /** The next entry; null after the last one. */
  ListedEntry next() throws IOException {
    if (ahead.isEmpty()) {
      readAhead();
    }
    if (ahead.isEmpty() && failure != null) {
      throw failure;
    }
    return ahead.poll();
  }

  /** Empty until the last entry has been read. */
  Map<String, Object> lastLine() {
    return lastLine;
  }

  /** After a failure: whether another request can continue after the last entry. */
  boolean isResumable() {
    return resumable;
  }

  private void readAhead() throws IOException {
    while (ahead.size() < READ_AHEAD_ENTRIES && !ended && failure == null) {
      try {
        read();
      } catch (IOException e) {
        failure = cut(path, earlierEntries + entries, e);
        close();
      }
    }
  }

  private void read() throws IOException {
    int before = ahead.size();
    Map<String, Object> line = decoder.next(ahead);
    if (line == null) {
      entries += ahead.size() - before;
    } else if (line.containsKey("error")) {
      Refusal refusal = Refusal.of(line);
      // The next request reads the token again, which may have been renewed during the listing.
      resumable = refusal.retry() != Refusal.Retry.NEVER || refusal.is("UNAUTHENTICATED");
      throw refusal;
    } else if (Long.valueOf(entries).equals(line.get("entries"))) {
      lastLine = line;
      end();
    } else {
      resumable = false;
      throw new IOException("The master has sent " + line.get("entries") + " entries");
    }
  }

  /** Reads what is left of the response, which frees its connection. */
  private void end() throws IOException {
    ended = true;
    try {
      String unused = response.text();
    } catch (IOException e) {
      // Only the connection is lost: the listing is complete.
    }
    close();
  }

  static IOException cut(String path, long entries, IOException cause) {
    return new IOException(
        "The listing of "
            + path
            + " was cut off after "
            + entries
            + " entries and may be incomplete. List it again",
        cause);
  }

  @Override
  public void close() throws IOException {
    response.close();
  }
}
