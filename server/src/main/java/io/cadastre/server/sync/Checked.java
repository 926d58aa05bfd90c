package io.cadastre.server.sync;

import io.cadastre.server.sync.freshness.PathState;

/**
 * The outcome of the freshness check before a read, including the sync if the path was due.
 *
 * @param staleReason why the result may be stale; empty if it is as fresh as requested
 * @param state null unless the path is on a mount, was resolved, and needed no sync
 */
public record Checked(String staleReason, PathState state) {
  public static Checked withoutState(String staleReason) {
    return new Checked(staleReason, null);
  }
}
