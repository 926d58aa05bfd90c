package io.cadastre.journal.apply;

/**
 * The format levels below which no master serves, because a leader migrates an older state first.
 * The applier needs them to replay old logs to the same state, and offline tools to handle storage
 * that is not migrated yet. No other code may depend on them.
 */
public final class OldLevels {
  /** From this level on, journal entries may be packed. */
  public static final int PACKED_ENTRIES = 3;

  /** From this level on, a single entry can be invalidated. */
  public static final int ENTRY_INVALIDATIONS = 4;

  /** From this level on, a mount may be inactive, as all mounts of a restored cluster are. */
  public static final int INACTIVE_MOUNTS = 4;

  /** From this level on, the cluster keeps a log of its changes to stores. */
  public static final int STORE_CHANGES = 4;

  /** From this level on, peer clusters exchange their changes to stores. */
  public static final int PEERS = 4;

  /** From this level on, the read positions of store events are journaled. */
  public static final int STORE_EVENTS = 4;

  /** From this level on, the cluster can have access tokens. */
  public static final int TOKENS = 4;

  /** The level from which every directory has totals, and incomplete files are indexed. */
  public static final int TOTALS = 5;

  /** From this level on, backups have format 2, which older releases cannot read. */
  public static final int BACKUP_FORMAT_2 = 5;

  /** The level from which the cluster has a read-only switch. */
  public static final int READ_ONLY_SWITCH = 5;

  /** From this level on, apply decides whether an invalidation of a name extends to a subtree. */
  public static final int NAME_INVALIDATIONS = 6;

  /** From this level on, directories record arrivals and outdated listings. */
  public static final int SYNC_EVIDENCE = 7;

  /** From this level on, an upload holds a write lease. */
  public static final int WRITE_LEASES = 7;

  /** From this level on, an inode holds the ACL that its entry has in the store. */
  public static final int ACLS = 8;

  /** From this level on, a new directory begins with its parent's removal index. */
  public static final int INHERITED_REMOVALS = 8;

  /** From this level on, directories of buckets have key marks, and keys can be leased. */
  public static final int KEYS = 9;

  /** From this level on, a directory can have a change feed. */
  public static final int FEEDS = 10;

  /** From this level on, directories record the entries that their listings had to leave out. */
  public static final int SKIPPED_ENTRIES = 11;

  /** From this level on, feeds tell new contents from other changes, and from abandoned files. */
  public static final int CONTENT_VERSIONS = 12;

  /** From this level on, an invalid entry records whether its events have named only a file. */
  public static final int FILE_EVENTS = 12;

  /** From this level on, an excluded entry of a bucket keeps its permissions. */
  public static final int HIDDEN_ENTRIES = 13;

  /** From this level on, a change of a store may name all entries of a directory. */
  public static final int DIRECTORY_CHANGES = 13;

  /** From this level on, cluster time can be set back. */
  public static final int TIME_REPAIRS = 14;

  /** From this level on, a write lease names its writers. */
  public static final int LEASE_WRITERS = 14;

  private OldLevels() {}
}
