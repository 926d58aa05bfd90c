package io.cadastre.hadoop.http;

import java.security.SecureRandom;
import java.util.Map;
import java.util.TreeSet;

/** The operation ids of one client, and which of them it may still send. Thread-safe. */
final class OperationIds {
  private final long client = new SecureRandom().nextLong() >>> 1;
  // Guarded by this.
  private final TreeSet<Long> open = new TreeSet<>();
  private long last;

  /** Adds the headers of a new change, and returns its sequence for {@link #close}. */
  synchronized long open(Map<String, String> headers) {
    open.add(++last);
    headers.put("Operation-Id", System.currentTimeMillis() + "-" + client + "-" + last);
    // Lets the masters remove the answers that they keep for retries.
    headers.put("Operations-Answered-Below", open.first().toString());
    return last;
  }

  /** The change will not be sent again. */
  synchronized void close(long sequence) {
    open.remove(sequence);
  }
}
