package io.cadastre.client;

import java.time.Duration;

/**
 * What a client does while it finds no leader, beside trying on until a call's time is over.
 *
 * @param patience after this long without anything but refused connections at every address, calls
 *     fail as DEADLINE_EXCEEDED; zero: they never do. A cluster that restarts refuses connections
 *     too, so give it the time for that. An address that cannot be a master's is not waited for
 * @param listener told once, on the client's I/O thread, a second after a search began that goes on
 */
public record Waiting(Duration patience, Listener listener) {
  /** Who wants to know that the client waits. */
  public interface Listener {
    /**
     * @param answered whether any master answers; then it is a leader that is missing
     * @param refused whether every address refuses connections, so that the patience counts
     */
    void noLeaderYet(boolean answered, boolean refused);

    /**
     * A rename or recursive delete is still running in its store. Called about once a second, on
     * the client's I/O thread.
     *
     * @param progress one line for a user
     */
    default void running(String progress) {}
  }

  /** Tries on, and tells nobody. */
  public static final Waiting SILENTLY = new Waiting(Duration.ZERO, (answered, refused) -> {});

  public Waiting {
    Checks.require(!patience.isNegative(), "patience", "0 or more expected");
  }
}
