package io.cadastre.server.cluster.quorum;

import java.util.List;

/**
 * The kind of a {@link HealthWarning}. The names are API: programs match them, while the text of a
 * warning may change in any release.
 */
public enum WarningCode {
  /** A configuration value is valid, but is probably not read as intended. */
  DOUBTFUL_SETTING,
  /** A setting turns off authentication, durability or linearizable reads. */
  UNSAFE_SETTING,
  /** The read-only switch of the cluster is on. */
  READ_ONLY,

  /** Cluster time differs from the clocks of the masters. */
  CLUSTER_TIME_WRONG,
  /** The storage disk of this master is nearly full. */
  DISK_LOW,
  /** A fitness check fails on this master, other than that of a store or of free disk space. */
  MASTER_UNFIT,
  /** This master cannot read the root of a mount, or sees another root than the mounted one. */
  STORE_UNUSABLE,
  /** This master's wall clock differs from those of the other voters. */
  CLOCK_OFFSET,
  /** The leader's journal entries take long. */
  SLOW_COMMITS,
  /** A master of another epoch of this cluster is running. */
  EPOCH_CONFLICT,
  /** A member is down or unreachable. */
  MEMBER_UNREACHABLE,
  /** A member's storage was rolled back to an older state. */
  MEMBER_ROLLED_BACK,
  /** A member lags the leader and applies no entries. */
  MEMBER_STALLED,
  /** This master cannot fetch a snapshot from another member. */
  SNAPSHOT_TRANSFER_FAILED,
  /** This master's certificate has expired, or expires soon. */
  CERTIFICATE_EXPIRING,
  /** The certificate files have changed and cannot be loaded. */
  CERTIFICATE_REJECTED,
  /** An access token that callers still use has expired, or expires soon. */
  TOKEN_EXPIRING,
  /** The signing keys of the OpenID Connect issuer cannot be fetched. */
  ISSUER_UNREACHABLE,
  /** The group file has changed and cannot be loaded. */
  GROUP_FILE_REJECTED,
  /** A line of the group file can be read in several ways. */
  GROUP_FILE_AMBIGUOUS,
  /** The host does not report the groups of users. */
  GROUP_LOOKUP_FAILING,
  /** The newest confirmed backup is too old, or there is none. */
  BACKUP_OVERDUE,
  /** The repository cannot be read, or the last scheduled backup failed or was not confirmed. */
  BACKUP_FAILING,
  /** This clone makes no backups, because its repository belongs to another cluster. */
  BACKUP_REPOSITORY_IN_USE,
  /** The log archive lags, has a gap, or holds another history. */
  LOG_ARCHIVE_INCOMPLETE,
  /** An event source of a store cannot be read, or may miss changes. */
  STORE_EVENTS_INCOMPLETE,
  /** An event source has lost changes, or has not been read for too long. */
  STORE_EVENTS_FAILING,
  /** A mount has sent more requests to its store than it has saved. */
  MOUNT_WASTEFUL;

  /** A warning of this kind. */
  public HealthWarning warning(String text) {
    return new HealthWarning(this, text);
  }

  /** A warning of this kind for each text. */
  public List<HealthWarning> warnings(List<String> texts) {
    return texts.stream().map(this::warning).toList();
  }
}
