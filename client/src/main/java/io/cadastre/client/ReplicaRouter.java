package io.cadastre.client;

import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.NodeInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the master for reads that any master may serve: a follower, if there is one. Among the
 * fastest followers, each client prefers a different one, so that the first master in a list does
 * not get all the reads. A client keeps its choice, whose caches are warm, until that master is
 * slow, refuses a read, or is gone.
 *
 * <p>It identifies masters by address and sends no requests: {@link #due} returns the masters to
 * probe. Used by one thread, unless a method says otherwise.
 */
final class ReplicaRouter {
  /** The interval between probes of a master that is serving reads. */
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long a master is avoided after it has refused a read, or is gone. */
  private static final long LEFT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How often to check for due probes, so that not every read iterates over all masters. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Masters count as equally fast up to twice the fastest round trip plus this margin. */
  private static final long EQUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final class Replica {
    private final long rank;
    private volatile String node = "";
    private String cluster = "";
    private String group = "";
    private boolean leads;

    /** Whether it is avoided, until it responds to a probe after {@link #leftNanos}. */
    private boolean left = true;

    private long leftNanos;
    private long askNanos;

    /** The fastest recent round trip. */
    private long roundTripNanos = Long.MAX_VALUE;

    private Replica(long rank, long nowNanos) {
      this.rank = rank;
      leaveUntil(nowNanos);
    }

    private void leaveUntil(long nanos) {
      leftNanos = nanos;
      askNanos = nanos;
    }
  }

  private final long client;
  private final Map<String, Replica> replicas = new ConcurrentHashMap<>();

  private volatile String cluster;

  /** The last leader's Raft group, or null. A master of another group predates a recovery. */
  private String group;

  /** Whether the cluster is known. An address may belong to another cluster's master. */
  private boolean joined;

  private long term;
  private long checkNanos;
  private boolean checked;
  private String chosen;

  /**
   * @param client distinguishes this client from others
   * @param cluster the expected cluster id; empty for that of the first leader
   */
  ReplicaRouter(long client, String cluster) {
    this.client = client;
    this.cluster = cluster;
    this.joined = !cluster.isEmpty();
  }

  /** The address of the master to read from; null for the leader. */
  String chosen() {
    return chosen;
  }

  /** The id of the cluster; empty if it is not known yet. Thread-safe. */
  String cluster() {
    return cluster;
  }

  /** The address of the master with this name; null if none has reported that name. Thread-safe. */
  String named(String node) {
    return replicas.entrySet().stream()
        .filter(known -> known.getValue().node.equals(node))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /** Returns the masters to probe now. Each is returned only once for each probe. */
  List<String> due(Collection<String> masters, long nowNanos) {
    List<String> due = new ArrayList<>();
    for (String master : masters) {
      Replica replica = replica(master, nowNanos);
      if (nowNanos - replica.askNanos >= 0) {
        replica.askNanos = nowNanos + LOOK_NANOS;
        due.add(master);
      }
    }
    return due;
  }

  /** Whether it is time to call {@link #due}. */
  boolean isTimeToLook(long nowNanos) {
    if (checked && nowNanos - checkNanos < 0) {
      return false;
    }
    checked = true;
    checkNanos = nowNanos + CHECK_NANOS;
    return true;
  }

  /** Records a master's response to a probe. */
  void heard(String master, NodeInfo info, long roundTripNanos, long nowNanos) {
    Replica replica = replica(master, nowNanos);
    replica.node = info.getNode();
    replica.cluster = info.getClusterId();
    replica.group = GroupIds.of(info);
    replica.leads = info.getRole().equals(LeaderFinder.LEADER_ROLE);
    // A slow master shows after a few probes; a single slow response has little effect.
    replica.roundTripNanos =
        Math.min(roundTripNanos, Math.min(replica.roundTripNanos, Long.MAX_VALUE / 4) * 2);
    if (!replica.left || nowNanos - replica.leftNanos >= 0) {
      replica.left = false;
      replica.askNanos = nowNanos + LOOK_NANOS;
    }
    choose();
  }

  /** Records that a master has refused a read, disconnected, or timed out. */
  void refused(String master, long nowNanos) {
    Replica replica = replica(master, nowNanos);
    replica.left = true;
    replica.leaveUntil(nowNanos + LEFT_NANOS);
    choose();
  }

  /** Records the leader. In a new term all masters are probed again, as a refusal may be over. */
  void leads(String master, long newTerm, long nowNanos) {
    cluster = replica(master, nowNanos).cluster;
    group = replica(master, nowNanos).group;
    joined = true;
    if (newTerm != term && term != 0) {
      replicas.values().forEach(replica -> replica.leaveUntil(nowNanos));
      checked = false;
    }
    term = newTerm;
    choose();
  }

  /** Records that all masters have responded or timed out, and none leads. */
  void nobodyLeads() {
    List<String> clusters =
        replicas.values().stream()
            .filter(replica -> !replica.left)
            .map(replica -> replica.cluster)
            .distinct()
            .toList();
    // With several ids, an address belongs to another cluster, and only a leader shows which.
    if (!joined && clusters.size() == 1) {
      cluster = clusters.get(0);
      joined = true;
      choose();
    }
  }

  private Replica replica(String master, long nowNanos) {
    return replicas.computeIfAbsent(master, address -> new Replica(rank(address), nowNanos));
  }

  private void choose() {
    long quickest = Long.MAX_VALUE;
    for (Replica replica : replicas.values()) {
      if (mayAnswer(replica)) {
        quickest = Math.min(quickest, replica.roundTripNanos);
      }
    }
    chosen = null;
    long highest = 0;
    for (Map.Entry<String, Replica> known : replicas.entrySet()) {
      Replica replica = known.getValue();
      if (mayAnswer(replica)
          && replica.roundTripNanos <= 2 * quickest + EQUAL_NANOS
          && (chosen == null || replica.rank > highest)) {
        chosen = known.getKey();
        highest = replica.rank;
      }
    }
  }

  private boolean mayAnswer(Replica replica) {
    return joined
        && !replica.left
        && !replica.leads
        && replica.cluster.equals(cluster)
        && (group == null || replica.group.equals(group));
  }

  /** Ranks the masters differently for each client (rendezvous hashing): FNV-1a, then mixed. */
  private long rank(String master) {
    long hash = client ^ 0xcbf29ce484222325L;
    for (int i = 0; i < master.length(); i++) {
      hash = (hash ^ master.charAt(i)) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    return hash ^ (hash >>> 33);
  }
}
