package io.cadastre.daemon.metrics;

/** The metrics of Raft, members and follower reads. */
public interface RaftMetricNames {
  MetricGroup RAFT = new MetricGroup("Raft");
  MetricName RAFT_LEADER =
      RAFT.gauge("cadastre.raft.leader")
          .unit("0 or 1")
          .advice("The sum over all masters should differ from 1 for a few seconds at most.")
          .help("1 if this master is the leader and serves requests.");
  MetricName RAFT_TERM =
      RAFT.gauge("cadastre.raft.term").unit("term").help("The current Raft term.");
  MetricName RAFT_LEADER_CHANGES =
      RAFT.counter("cadastre.raft.leader.changes")
          .unit("changes")
          .advice(
              "If it or the term rises often, elections are unstable. A leader that steps down"
                  + " by itself logs the reason.")
          .help("Changes of leader that this master has seen.");
  MetricName RAFT_LOG_HELD_ENTRIES =
      RAFT.gauge("cadastre.raft.log.held.entries", "member")
          .unit("entries")
          .advice("If it rises steadily, the member is unreachable or has never started.")
          .help("Log entries that are retained only because the member may still need them.");
  MetricName RAFT_FOLLOWER_LAG =
      RAFT.gauge("cadastre.raft.follower.lag.entries", "member")
          .unit("entries")
          .advice("If it rises, the member is slow.")
          .help("On the leader: the replication lag of the member.");
  MetricName RAFT_FOLLOWER_SILENT_SECONDS =
      RAFT.gauge("cadastre.raft.follower.silent.seconds", "member")
          .unit("seconds")
          .advice("Above 10, the member is down or its Raft port is unreachable.")
          .help("On the leader: time since the member last replied. 0 on other masters.");
  MetricName RAFT_FOLLOWER_STALLED =
      RAFT.gauge("cadastre.raft.follower.stalled", "member")
          .unit("0 or 1")
          .advice("At 1, check the member's log and its disk.")
          .help("On the leader: 1 while the member replies, but is behind and applies no entries.");

  MetricGroup FOLLOWER_READS = new MetricGroup("Follower reads");
  MetricName REPLICA_BARRIER_MICROS =
      FOLLOWER_READS
          .timer("cadastre.replica.barrier.micros")
          .advice("If it rises, this master lags or has poor contact with the leader.")
          .help("Time from a ReadIndex request until this master has applied that index.");
  MetricName REPLICA_BARRIER_READS =
      FOLLOWER_READS
          .histogram("cadastre.replica.barrier.reads")
          .unit("reads")
          .advice("A value near 1 with many clients means that their reads are not batched.")
          .help("Reads, or batches of reads, that shared one ReadIndex request.");
  MetricName REPLICA_REFUSED =
      FOLLOWER_READS
          .counter("cadastre.replica.refused")
          .unit("reads")
          .help(
              "Reads, or batches of reads, that were refused because this master lags or has no"
                  + " leader.");
}
