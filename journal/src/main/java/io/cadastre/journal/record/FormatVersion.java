package io.cadastre.journal.record;

/**
 * Versions of the journal format. An entry carries the version of its layout; a cluster has a
 * level, the newest kinds of record that its leader may write, raised by a journaled record once
 * every member has announced that it can read them.
 */
public final class FormatVersion {
  /** Layout of {@code JournalEntry} built by this version, and the newest one it applies. */
  public static final int ENTRY = 1;

  /** Layout of a {@code JournalEntry} that holds another one, packed; see {@link EntryCodec}. */
  public static final int PACKED_ENTRY = 2;

  /** The newest format level that this version supports. */
  public static final int LEVEL = 7;

  /** The level from which on many inodes of a directory are created by one record. */
  public static final int CREATE_INODES = 2;

  /** The level from which on entries of the log may be packed. */
  public static final int PACKED_ENTRIES = 3;

  /**
   * The level from which on every member can fetch a checkpoint, so that the log need not wait for
   * one without end.
   */
  public static final int CHECKPOINTS = 4;

  /** The level from which on an invalidation may be as fine as an entry. */
  public static final int ENTRY_INVALIDATIONS = 4;

  /** The level from which on a mount may be inactive, as all are in a restored cluster. */
  public static final int INACTIVE_MOUNTS = 4;

  /** The level from which on changes of stores are kept. */
  public static final int STORE_CHANGES = 4;

  /** The level from which on clusters tell each other what they change in stores. */
  public static final int PEERS = 4;

  /** The level from which on it is kept how far events of stores were read. */
  public static final int STORE_EVENTS = 4;

  /** The level from which on there may be tokens for callers. */
  public static final int TOKENS = 4;

  /** The level from which every directory has totals, and incomplete files are indexed. */
  public static final int TOTALS = 5;

  /** The level from which the task of a load has the positions of its flat listings. */
  public static final int LOAD_POSITIONS = 5;

  /** The level from which on backups have format 2, which older releases cannot read. */
  public static final int BACKUP_FORMAT_2 = 5;

  /** The level from which on every leader fills a hole that concurrent archive writes have left. */
  public static final int PARALLEL_ARCHIVE = 5;

  /** From this level on, recursive deletes and renames that copy run in journaled steps. */
  public static final int INTENT_STEPS = 5;

  /** The level from which the cluster has a read-only switch. */
  public static final int READ_ONLY_SWITCH = 5;

  /** From this level on, a task may be the restore of a subtree. */
  public static final int RESTORE_TASKS = 5;

  /** From this level on, apply decides whether an invalidation of a name extends to a subtree. */
  public static final int NAME_INVALIDATIONS = 6;

  /** From this level on, directories record arrivals and outdated listings. */
  public static final int SYNC_EVIDENCE = 7;

  /** From this level on, an upload holds a write lease. */
  public static final int WRITE_LEASES = 7;

  private FormatVersion() {}
}
