package io.cadastre.hadoop.namespace;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import org.apache.hadoop.conf.Configuration;

/**
 * Fails a listing or a count that lacks entries of a store, because the namespace cannot hold them.
 * That includes the listing of one directory, from which Hadoop builds its copies and plans. Logs a
 * warning for a result that may be stale.
 */
final class SkippedEntries {
  private static final Logger LOG = Logger.getLogger(SkippedEntries.class.getName());
  private static final AtomicReference<String> LAST_WARNING = new AtomicReference<>();

  private final boolean allowed;

  /** {@link #check} or {@link #refuse}. */
  interface Check {
    void check(String path, Map<String, Object> response) throws IOException;
  }

  SkippedEntries(Configuration configuration) throws IOException {
    allowed = Settings.allowsSkipped(configuration);
  }

  /**
   * @param response a count, or the last line of a listing
   */
  void check(String path, Map<String, Object> response) throws IOException {
    if (!allowed && response.containsKey("skippedEntries")) {
      throw new IOException(
          "The result for "
              + path
              + " would be incomplete: "
              + response.get("staleReason")
              + ". Correct the entries in the store and sync it, or set "
              + Settings.ALLOW_SKIPPED
              + "=true");
    }
    // An engine lists the same directory again and again, so a repeated reason is not logged.
    String reason = (String) response.get("staleReason");
    if (reason != null && !reason.equals(LAST_WARNING.getAndSet(reason))) {
      LOG.warning("The result for " + path + " may be stale or incomplete: " + reason);
    }
  }

  /** For a caller that is going to delete the path, which no setting would allow. */
  static void refuse(String path, Map<String, Object> response) throws IOException {
    if (response.containsKey("skippedEntries")) {
      throw new IOException(
          "The namespace lacks entries of "
              + path
              + ": "
              + response.get("staleReason")
              + ". Correct or delete them in the store");
    }
  }
}
