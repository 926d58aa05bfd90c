package io.cadastre.server.sync.service;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.ufs.spi.RequestCause;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The barriers of the mounts whose events this leader reads without a gap. Thread-safe. */
public final class EventBarriers {
  private final MountedFileSystems stores;
  private final Map<Long, SharedBarrier> byMount = new ConcurrentHashMap<>();

  EventBarriers(MountedFileSystems stores) {
    this.stores = stores;
  }

  /** Sets the mounts that may rely on a barrier. */
  public void serve(SharedBarrier barrier, Collection<Long> mountIds) {
    byMount
        .entrySet()
        .removeIf(old -> old.getValue() == barrier && !mountIds.contains(old.getKey()));
    mountIds.forEach(id -> byMount.put(id, barrier));
  }

  boolean isEmpty() {
    return byMount.isEmpty();
  }

  /**
   * Waits until every change that a mount's store had finished before this call has invalidated its
   * paths.
   *
   * @return the result of {@link SharedBarrier#unreported}; empty if nothing was proven
   */
  CompletableFuture<Optional<List<String>>> pass(
      MountPoint mount, String path, int maxUnreported, Duration timeout) {
    SharedBarrier barrier = byMount.get(mount.mountId());
    if (barrier == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return barrier
        .pass(timeout, () -> stores.countSent(mount, RequestCause.READ))
        .thenApply(passed ->
            // A gap among the awaited changes withdraws the barrier first.
            passed && byMount.get(mount.mountId()) == barrier
                ? barrier.unreported(path, maxUnreported)
                : Optional.empty());
  }
}
