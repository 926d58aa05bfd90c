package io.cadastre.server.sync.queue;

import io.cadastre.core.mount.MountPoint;

/**
 * Is notified of each run that has compared a mount with its store, except for dry runs. It is
 * called on the run's thread before any caller gets the result, and must not block.
 */
public interface ComparisonListener {
  /**
   * @param changed whether the run has found an outside change that nothing had reported
   * @param avoidableRequests the run's requests if reads have caused it and it has found nothing
   *     new, and otherwise 0
   */
  void compared(MountPoint mount, boolean changed, long avoidableRequests);
}
