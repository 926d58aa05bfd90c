package io.cadastre.hadoop.namespace;

import java.io.Closeable;
import java.io.IOException;

/**
 * The entries of a listing as they arrive. If a response breaks off or its view expires, the
 * listing resumes after the last entry, on any master and possibly on a newer state. For one
 * thread.
 */
public final class Listing implements Closeable {
  /** Requests the listing, with retries. */
  interface Source {
    /**
     * The entries after {@code last}, which was entry number {@code entries}; all if it is null.
     */
    ListResponse open(ListedEntry last, long entries) throws IOException;
  }

  private final String path;
  private final Source source;
  private final SkippedEntries skipped;
  private ListResponse response;
  private ListedEntry last;
  private long entries;
  private IOException failure;
  private boolean ended;
  private boolean closed;

  Listing(String path, SkippedEntries skipped, Source source) throws IOException {
    this.path = path;
    this.skipped = skipped;
    this.source = source;
    response = source.open(null, 0);
  }

  /** The next entry; null after the last one. */
  ListedEntry next() throws IOException {
    if (failure != null) {
      throw failure;
    } else if (ended) {
      return null;
    } else if (closed) {
      throw new IOException("The listing of " + path + " is closed");
    }
    ListedEntry entry;
    try {
      entry = response.next();
    } catch (IOException e) {
      entry = resume(e);
    }
    if (entry == null) {
      skipped.check(path, response.lastLine());
      ended = true;
    } else {
      last = entry;
      entries++;
    }
    return entry;
  }

  private ListedEntry resume(IOException cut) throws IOException {
    if (!response.isResumable()) {
      throw cut;
    } else if (last.path().equals(path)) {
      return null; // A file lists only itself.
    }
    try {
      response = source.open(last, entries);
    } catch (IOException e) {
      // Never NOT_FOUND itself, which callers would take for a directory without further entries.
      failure = ListResponse.cut(path, entries, e);
      failure.addSuppressed(cut);
      throw failure;
    }
    return response.next();
  }

  @Override
  public void close() throws IOException {
    closed = true;
    response.close();
  }
}
