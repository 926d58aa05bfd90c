package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.thread.Threads;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Runs a {@link PeerFollower}, on its own thread, for each cluster that shares a store location
 * with this one. Reports a mount as stale while such a cluster is out of contact.
 */
public final class Following implements LeaderTask {
  private static final long PERIOD_MILLIS = 200;

  private final ClusterCalls calls;
  private final StaleMounts staleMounts;
  private final long silenceNanos;
  private final Metrics metrics;
  private final Map<String, Followed> followed = new ConcurrentHashMap<>();
  private volatile Leadership current;

  private record Followed(String name, PeerFollower follower, Thread thread) {}

  /**
   * @param silenceMillis a cluster is out of contact if this cluster has not caught up with its
   *     changes for this long
   */
  public Following(
      ClusterCalls calls, StaleMounts staleMounts, long silenceMillis, Metrics metrics) {
    this.calls = calls;
    this.staleMounts = staleMounts;
    this.silenceNanos = TimeUnit.MILLISECONDS.toNanos(silenceMillis);
    this.metrics = metrics;
  }

  @Override
  public String name() {
    return "follow-clusters";
  }

  long silenceNanos() {
    return silenceNanos;
  }

  /** The state of a cluster that this leader follows. */
  Optional<PeerState> state(Leadership leadership, String clusterId) {
    return leadership == current
        ? Optional.ofNullable(followed.get(clusterId)).map(found -> found.follower().state())
        : Optional.empty();
  }

  @Override
  public long runOnce(Leadership leadership) {
    if (leadership != current) {
      stopAllBut(List.of());
      current = leadership;
    }
    try (AppliedView view = leadership.view()) {
      ClusterRegistry registry = ClusterRegistry.of(view);
      Map<MountPoint, StorePlace> mounted = followedMounts(view);
      List<PutPeer> sharing =
          registry.others().stream()
              .map(Peer::getEntry)
              .filter(peer -> isShared(peer, mounted))
              .toList();
      stopAllBut(sharing);
      sharing.forEach(peer -> follow(leadership, peer));
      staleMounts.set(silent(mounted, sharing));
    }
    return PERIOD_MILLIS;
  }

  /** The mounts for which peers are followed: none before this cluster has joined. */
  static Map<MountPoint, StorePlace> followedMounts(AppliedView view) {
    return ClusterRegistry.of(view).own().isEmpty() ? Map.of() : Places.mounted(view);
  }

  static boolean isShared(PutPeer peer, Map<MountPoint, StorePlace> mounted) {
    List<StorePlace> theirs = ClusterRegistry.places(peer);
    return mounted.values().stream().anyMatch(place -> Places.isShared(place, theirs));
  }

  private void stopAllBut(List<PutPeer> sharing) {
    List<String> ids = sharing.stream().map(PutPeer::getClusterId).toList();
    followed
        .entrySet()
        .removeIf(entry -> {
          Followed one = entry.getValue();
          if (ids.contains(entry.getKey()) && one.thread().isAlive()) {
            return false;
          }
          one.follower().stop();
          one.thread().interrupt();
          remove(one.name());
          return true;
        });
  }

  private void follow(Leadership leadership, PutPeer peer) {
    followed.computeIfAbsent(
        peer.getClusterId(),
        id -> {
          PeerFollower follower = new PeerFollower(leadership, calls, id, silenceNanos);
          Thread thread = Threads.daemon("follow-" + peer.getName(), follower);
          thread.start();
          add(peer.getName(), follower.state());
          return new Followed(peer.getName(), follower, thread);
        });
  }

  private void add(String name, PeerState state) {
    Map<MetricName, ToLongFunction<PeerState>> figures =
        Map.of(
            MetricNames.CLUSTERS_BEHIND_MILLIS, PeerState::behindMillis,
            MetricNames.CLUSTERS_SILENT_MILLIS, PeerState::silentMillis,
            MetricNames.CLUSTERS_RECEIVED, PeerState::received);
    figures.forEach(
        (metric, figure) -> metrics.gauge(metric, () -> figure.applyAsLong(state), name));
  }

  private void remove(String name) {
    metrics.remove(MetricNames.CLUSTERS_BEHIND_MILLIS, name);
    metrics.remove(MetricNames.CLUSTERS_SILENT_MILLIS, name);
    metrics.remove(MetricNames.CLUSTERS_RECEIVED, name);
  }

  private Map<Long, String> silent(Map<MountPoint, StorePlace> mounted, List<PutPeer> sharing) {
    Map<Long, String> reasons = new HashMap<>();
    for (PutPeer peer : sharing) {
      PeerState state = followed.get(peer.getClusterId()).follower().state();
      if (state.isCurrent(silenceNanos)) {
        continue;
      }
      List<StorePlace> theirs = ClusterRegistry.places(peer);
      mounted.forEach((mount, place) -> {
        if (Places.isShared(place, theirs)) {
          reasons.merge(mount.mountId(), reason(peer, state), (one, other) -> one);
        }
      });
    }
    return reasons;
  }

  private String reason(PutPeer peer, PeerState state) {
    String who = "cluster " + peer.getName() + ", which shares the store, ";
    return state.isHeard(silenceNanos)
        ? who + "has changes that this cluster has not received yet"
        : who + "is unreachable";
  }

  /** The names of the followed clusters that have mounted this place. */
  static List<String> sharing(ClusterRegistry registry, StorePlace place) {
    List<String> names = new ArrayList<>();
    for (Peer peer : registry.others()) {
      if (Places.isShared(place, ClusterRegistry.places(peer.getEntry()))) {
        names.add(peer.getEntry().getName());
      }
    }
    return names;
  }
}
