package io.cadastre.server.sync.run;

import io.cadastre.journal.record.proto.FlatPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * How far the flat listings of one load are, by mount: as an earlier leader journaled it, and now.
 * A load has at most one run on each mount. Thread-safe.
 */
public final class LoadPositions {
  private final Map<Long, FlatPosition> earlier;
  private final Map<Long, Supplier<FlatPosition>> current = new ConcurrentSkipListMap<>();

  /**
   * @param journaled empty unless the load is resumed
   */
  LoadPositions(List<FlatPosition> journaled) {
    earlier =
        journaled.stream()
            .collect(Collectors.toConcurrentMap(FlatPosition::getMountId, one -> one));
    // The resumed task has already taken these files out of its counts.
    earlier.forEach((mountId, position) ->
        track(mountId, () -> position.toBuilder().clearFilesToRepeat().build()));
  }

  /** Where an earlier leader left the listing of this mount. */
  public Optional<FlatPosition> earlier(long mountId) {
    return Optional.ofNullable(earlier.get(mountId));
  }

  /**
   * Registers the listing of a mount.
   *
   * @param position called by any thread, also after the run has ended; must not block
   */
  public void track(long mountId, Supplier<FlatPosition> position) {
    current.put(mountId, position);
  }

  /** The listing of a mount begins again. */
  void forget(long mountId) {
    earlier.remove(mountId);
    current.remove(mountId);
  }

  /** The positions to journal. */
  public List<FlatPosition> current() {
    return current.values().stream().map(Supplier::get).toList();
  }
}
