package io.cadastre.server.state.mount;

import java.util.Map;

/**
 * The mounts that may be stale because a source of their invalidations is unreachable. Responses
 * about these mounts carry the reason. The leader detects the condition, and the other masters
 * learn it from the leader. Thread-safe.
 */
public final class StaleMounts {
  private volatile Map<Long, String> reasons = Map.of();

  /** Replaces all reasons. */
  public void set(Map<Long, String> newReasons) {
    reasons = Map.copyOf(newReasons);
  }

  /** The reasons, by mount id. */
  public Map<Long, String> all() {
    return reasons;
  }

  /** Why changes may be missing on this mount; empty if the mount is not stale. */
  public String of(long mountId) {
    return reasons.getOrDefault(mountId, "");
  }
}
