package io.cadastre.client;

import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Chooses the master for reads that any master may answer: one that does not lead, while there is
 * one. Of those that answer quickest it is another one for each client, so that no list's first
 * master gets them all. For one client it stays the same, whose caches are warm, until that one is
 * slow, refuses, or is gone.
 *
 * <p>Knows masters by their addresses and asks none: {@link #due} says who is to be asked what it
 * is. For one thread, but for what says otherwise.
 */
final class ReplicaRouter {
  /** How old the answer of a master that serves may be before it is asked again what it is. */
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** For how long a master is left that refused a read, or is gone. */
  private static final long LEFT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The same for one whose release lets only the leader answer. */
  private static final long OLDER_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** How often it is looked who is due: a read must not go through all masters. */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Masters are equally quick up to twice the time of the quickest and this much. */
  private static final long EQUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final class Replica {
    private final long rank;
    private volatile String node = "";
    private String cluster = "";
    private String group = "";
    private boolean leads;

    /** Until it says what it is, after {@link #leftNanos}. */
    private boolean left = true;

    private long leftNanos;
    private long askNanos;

    /** The quickest answer of late. */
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

  /**
   * Of the last leader; a master of another one is left from before a recovery. Null: not known.
   */
  private String group;

  /** Whether the cluster is known: an address may be that of another one's master. */
  private boolean joined;

  private long term;
  private long checkNanos;
  private boolean checked;
  private String chosen;

  /**
   * @param client tells this client from others
   * @param cluster the id of the cluster that must answer; empty: that of the first leader
   */
  ReplicaRouter(long client, String cluster) {
    this.client = client;
    this.cluster = cluster;
    this.joined = !cluster.isEmpty();
  }

  /** The address of the master to read from; null: the leader. */
  String chosen() {
    return chosen;
  }

  /** The id of the cluster; empty if it is not known yet. From any thread. */
  String cluster() {
    return cluster;
  }

  /**
   * The address of the master of this name; null if none has said that it is called so. From any
   * thread.
   */
  String named(String node) {
    return replicas.entrySet().stream()
        .filter(known -> known.getValue().node.equals(node))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /** Those that are to be asked now what they are; each is told here only once. */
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

  /** A master has said what it is. */
  void heard(String master, NodeInfo info, long roundTripNanos, long nowNanos) {
    Replica replica = replica(master, nowNanos);
    replica.node = info.getNode();
    replica.cluster = info.getClusterId();
    replica.group = GroupIds.of(info);
    replica.leads = info.getRole().equals(LeaderFinder.LEADER_ROLE);
    // A master that got slow shows after a few looks, one slow answer does not count.
    replica.roundTripNanos =
        Math.min(roundTripNanos, Math.min(replica.roundTripNanos, Long.MAX_VALUE / 4) * 2);
    if (!replica.left || nowNanos - replica.leftNanos >= 0) {
      replica.left = false;
      replica.askNanos = nowNanos + LOOK_NANOS;
    }
    choose();
  }

  /** A master refused a read with this code, broke off, or did not say in time what it is. */
  void refused(String master, ErrorCode code, long nowNanos) {
    Replica replica = replica(master, nowNanos);
    replica.left = true;
    replica.leaveUntil(nowNanos + (code == ErrorCode.NOT_LEADER ? OLDER_NANOS : LEFT_NANOS));
    choose();
  }

  /** This master leads. In a new term all are asked anew: what they refused may be over. */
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

  /** All masters were heard or had their time, and none leads. */
  void nobodyLeads() {
    List<String> clusters =
        replicas.values().stream()
            .filter(replica -> !replica.left)
            .map(replica -> replica.cluster)
            .distinct()
            .toList();
    // Else one of the addresses is another cluster's, and only a leader can tell which.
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

  /** Another order of the masters for each client (rendezvous hashing): FNV-1a, then mixed. */
  private long rank(String master) {
    long hash = client ^ 0xcbf29ce484222325L;
    for (int i = 0; i < master.length(); i++) {
      hash = (hash ^ master.charAt(i)) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    return hash ^ (hash >>> 33);
  }
}
