package io.cadastre.server.state.mount;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.ufs.spi.StoreEvents;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The limit on event sources, each of which takes a thread and a connection on the leader. */
public final class EventSourceLimit {
  private EventSourceLimit() {}

  /** The limit, and what an operator can do about it. */
  public static String explained(int max) {
    return "a cluster reads at most "
        + max
        + " event sources. Raise "
        + ConfigKeys.EVENTS_SOURCES_MAX.name()
        + " on all masters, let mounts share a source, or set a sync interval instead of events";
  }

  /**
   * Refuses a mount whose event source would exceed the limit. Sends no request to any store.
   *
   * @param others all other mounts
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static void check(
      MountedFileSystems stores, List<MountPoint> others, String uri, List<MountOption> options) {
    int max = stores.maxEventSources();
    if (others.size() < max) {
      return;
    }
    Optional<String> wanted = stores.openEvents(uri, options).map(EventSourceLimit::name);
    if (wanted.isEmpty()) {
      return;
    }
    Set<String> used = new HashSet<>();
    others.forEach(mount -> sourceOf(stores, mount).ifPresent(used::add));
    if (used.size() >= max && !used.contains(wanted.get())) {
      throw MetadataException.invalid(
          "options", "cannot add the event source " + wanted.get() + ": " + explained(max));
    }
  }

  /** The name of a mount's event source, if it has a usable one. */
  public static Optional<String> sourceOf(MountedFileSystems stores, MountPoint mount) {
    try {
      return mount.inactive()
          ? Optional.empty()
          : stores.openEvents(mount).map(EventSourceLimit::name);
    } catch (MetadataException e) {
      // The leader cannot read this source either, and reports that.
      return Optional.empty();
    }
  }

  private static String name(StoreEvents events) {
    try (events) {
      return events.name();
    }
  }
}
