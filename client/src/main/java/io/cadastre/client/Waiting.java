package io.cadastre.client;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.time.Duration;

/**
 * Controls what a client does while it finds no leader, besides retrying until the call's timeout.
 *
 * @param patience if every address has only refused connections for this long, calls fail early
 *     with DEADLINE_EXCEEDED; zero disables this. A restarting cluster also refuses connections, so
 *     allow time for a restart. The client does not wait for an address that cannot be a master's
 * @param listener notified once, on the client's I/O thread, when a search for the leader has
 *     lasted one second, or five seconds while a master has neither responded nor refused the
 *     connection
 */
public record Waiting(Duration patience, Listener listener) {
  /** Receives notifications while the client waits. */
  public interface Listener {
    /**
     * Called when the client has not found a leader yet.
     *
     * @param answered whether any master responds, so that only a leader is missing
     * @param refused whether every address refuses connections, so that {@link Waiting#patience}
     *     applies
     */
    void noLeaderYet(boolean answered, boolean refused);

    /**
     * The method that the client calls. By default it calls {@link #noLeaderYet(boolean, boolean)}.
     *
     * @param searched how long the search has lasted
     */
    default void noLeaderYet(boolean answered, boolean refused, Duration searched) {
      noLeaderYet(answered, refused);
    }

    /**
     * A rename or recursive delete is still running in its store. Called about once a second. It
     * must not block.
     *
     * @param progress one line for a user
     */
    default void running(String progress) {}

    /**
     * A listing, a count, a watch or a delete still waits for its sync, and has changed nothing.
     * Called while the sync advances: up to four times in each timeout for a read, and about once a
     * second for a delete. It must not block.
     *
     * @param progress one line for a user
     */
    default void syncing(String progress) {
      running(progress);
    }
  }

  /** Keeps retrying, and notifies no listener. */
  public static final Waiting SILENTLY = new Waiting(Duration.ZERO, (answered, refused) -> {});

  /** Passes a master's report of progress to the listener. */
  void report(MetadataException progress) {
    String text = progress.context().get(ErrorInfos.PROGRESS);
    if (progress.code() == ErrorCode.DEADLINE_EXCEEDED) {
      listener.syncing(text);
    } else {
      listener.running(text);
    }
  }

  public Waiting {
    Checks.require(!patience.isNegative(), "patience", "0 or more expected");
  }
}
