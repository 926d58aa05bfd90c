package io.cadastre.daemon.metrics;

/** The metrics of peer clusters. */
public interface CrossClusterMetricNames {
  MetricGroup PEER_CLUSTERS = new MetricGroup("Peer clusters");
  MetricName CLUSTERS_BEHIND_MILLIS =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.behind.millis", "cluster")
          .unit("milliseconds")
          .advice(
              "If it rises, changes arrive faster than they are read. See `cadastre"
                  + " cross-cluster status`.")
          .help("On the leader: the lag in reading the peer cluster's changes.");
  MetricName CLUSTERS_SILENT_MILLIS =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.silent.millis", "cluster")
          .unit("milliseconds")
          .advice(
              "If it rises, the peer cluster is out of contact. See `cadastre cross-cluster"
                  + " status`.")
          .help("On the leader: time since the last response from the peer cluster.");
  MetricName CLUSTERS_RECEIVED =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.changes.received", "cluster")
          .unit("changes")
          .help(
              "On the leader: store changes received from the peer cluster since this master"
                  + " became leader.");
  MetricName CLUSTERS_KEPT =
      PEER_CLUSTERS
          .gauge("cadastre.clusters.changes.kept")
          .unit("changes")
          .help("Store changes that are retained for peer clusters to read.");
}
