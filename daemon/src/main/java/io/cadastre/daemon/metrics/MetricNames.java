package io.cadastre.daemon.metrics;

import java.util.List;

/**
 * All metrics, from which {@code MetricsReferenceTest} generates {@code docs/reference/metrics.md}.
 * The interfaces that this class implements declare them by subject, and code refers to them as
 * {@code MetricNames.NAME}. Dashboards and alerts depend on the names and labels: add new ones, and
 * never rename.
 */
public final class MetricNames
    implements CallMetricNames,
        JournalMetricNames,
        RaftMetricNames,
        SecurityMetricNames,
        BackupMetricNames,
        CrossClusterMetricNames,
        NamespaceMetricNames,
        InodeStoreMetricNames,
        GatewayMetricNames,
        SyncMetricNames,
        StoreMetricNames,
        ProcessMetricNames {
  private MetricNames() {}

  /** Every name, in the order of the reference page. */
  public static List<MetricName> all() {
    return groups().stream()
        .flatMap(group -> group.entries().stream())
        .map(MetricGroup.Entry::name)
        .toList();
  }

  /** The sections of the reference page. Reading a group initializes all of its metrics. */
  static List<MetricGroup> groups() {
    return List.of(
        CALLS,
        ADMISSION,
        HTTP,
        JOURNAL,
        SNAPSHOTS,
        RAFT,
        FOLLOWER_READS,
        SECURITY,
        BACKUPS,
        PEER_CLUSTERS,
        LOCKS,
        INODE_STORE,
        SYNC,
        EVENTS,
        MOUNTS,
        STORES,
        LISTINGS,
        HEALTH,
        PROCESS,
        GATEWAY);
  }
}
