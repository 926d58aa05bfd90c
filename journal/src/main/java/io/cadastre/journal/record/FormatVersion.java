package io.cadastre.journal.record;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Versions of the journal format. Each entry carries the version of its layout. A cluster also has
 * a format level, which determines the kinds of record that its leader may write. A journaled
 * record raises the level once every member has announced that it supports the new one.
 */
public final class FormatVersion {
  /**
   * The layout of {@code JournalEntry} that this release writes, and the newest that it applies.
   */
  public static final int ENTRY = 1;

  /** Layout of a {@code JournalEntry} that holds another one, packed; see {@link EntryCodec}. */
  public static final int PACKED_ENTRY = 2;

  /** The newest format level that this version supports. */
  public static final int LEVEL = 15;

  /** From this level on, one record can create many inodes of a directory. */
  public static final int CREATE_INODES = 2;

  /** From this level on, journal entries may be packed. */
  public static final int PACKED_ENTRIES = 3;

  /**
   * From this level on, every member can fetch a checkpoint, so the log need not be kept
   * indefinitely for a member that is behind.
   */
  public static final int CHECKPOINTS = 4;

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

  /** The level from which the task of a load has the positions of its flat listings. */
  public static final int LOAD_POSITIONS = 5;

  /** From this level on, backups have format 2, which older releases cannot read. */
  public static final int BACKUP_FORMAT_2 = 5;

  /** From this level on, every leader fills a hole that concurrent archive writes have left. */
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

  /** From this level on, an inode holds the ACL that its entry has in the store. */
  public static final int ACLS = 8;

  /** From this level on, a new directory begins with its parent's removal index. */
  public static final int INHERITED_REMOVALS = 8;

  /** From this level on, an intent names the caller, whom a store may impersonate. */
  public static final int INTENT_USERS = 8;

  /** From this level on, a mount may have the option {@code permissions.inherit}. */
  public static final int MOUNT_OWNERSHIP = 8;

  /** From this level on, directories of buckets have key marks, and keys can be leased. */
  public static final int KEYS = 9;

  /** From this level on, a directory can have a change feed. */
  public static final int FEEDS = 10;

  /** From this level on, directories record the entries that their listings had to leave out. */
  public static final int SKIPPED_ENTRIES = 11;

  /** From this level on, a sync may complete a file, and its writer may then complete it again. */
  public static final int ENDED_FILES = 11;

  /** From this level on, feeds tell new contents from other changes, and from abandoned files. */
  public static final int CONTENT_VERSIONS = 12;

  /** From this level on, an invalid entry records whether its events have named only a file. */
  public static final int FILE_EVENTS = 12;

  /** From this level on, a mount may exclude names. */
  public static final int EXCLUSIONS = 12;

  /** The first level at which a sync keeps an empty directory of a bucket for its ownership. */
  public static final int KEPT_DIRECTORIES = 12;

  /** From this level on, one intent may delete many files. */
  public static final int BATCH_DELETES = 13;

  /** From this level on, an excluded entry of a bucket keeps its permissions. */
  public static final int HIDDEN_ENTRIES = 13;

  /**
   * From this level on, every master syncs the next part of a listing, so a sync may cover only a
   * part.
   */
  public static final int WINDOWS = 13;

  /** From this level on, a change of a store may name all entries of a directory. */
  public static final int DIRECTORY_CHANGES = 13;

  /** From this level on, a mount can be of an object store other than S3. */
  public static final int OBJECT_STORES = 13;

  /** From this level on, cluster time can be set back. */
  public static final int TIME_REPAIRS = 14;

  /** From this level on, a write lease names its writers. */
  public static final int LEASE_WRITERS = 14;

  /** The releases by the newest level that they support. */
  private static final NavigableMap<Integer, String> RELEASES =
      new TreeMap<>(
          Map.of(6, "0.1.0", 10, "0.2.0", 12, "0.3.0", 13, "0.4.0", 14, "0.5.0", 15, "0.6.0"));

  /** From this level on, a file's row can identify its contents apart from its fingerprint. */
  public static final int CONTENT_IDS = 14;

  /** From this level on, an event source records where its unfinished writes are in the log. */
  public static final int UNFINISHED_WRITES = 14;

  /**
   * From this level on, the new parents of an upload get no markers, and an intent may write or
   * delete only markers.
   */
  public static final int IMPLIED_DIRECTORIES = 14;

  /** From this level on, a new leader may repeat a change while its paths have a guard. */
  public static final int REPEATED_CHANGES = 15;

  private FormatVersion() {}

  /** The oldest release that supports a level up to {@link #LEVEL}. */
  public static String oldestRelease(int level) {
    return RELEASES.ceilingEntry(level).getValue();
  }
}
