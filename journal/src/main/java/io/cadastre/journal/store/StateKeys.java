package io.cadastre.journal.store;

import java.nio.charset.StandardCharsets;

/** The fixed names of the `state` family. */
public final class StateKeys {
  /** 8 bytes term, 8 bytes Raft index: the last entry whose effects are in the store. */
  public static final byte[] APPLIED = key("applied");

  /** 8 bytes: the next inode id to hand out. */
  public static final byte[] NEXT_INODE_ID = key("next-inode-id");

  /** UTF-8. */
  public static final byte[] CLUSTER_ID = key("cluster-id");

  /** UTF-8: the Raft group of a recovered cluster. Other clusters use their cluster id. */
  public static final byte[] GROUP_ID = key("group-id");

  /** 8 bytes: the newest kinds of record that may be written. */
  public static final byte[] FORMAT_LEVEL = key("format-level");

  /** 8 bytes. */
  public static final byte[] RECOVERY_EPOCH = key("recovery-epoch");

  /** 8 bytes: state index = this + Raft index. */
  public static final byte[] INDEX_BASE = key("index-base");

  /** 8 bytes, UTC ms: cluster time of the last entry. */
  public static final byte[] CLUSTER_MILLIS = key("cluster-millis");

  /** 8 bytes: the number of stored responses in {@code operations}. */
  public static final byte[] OPERATION_COUNT = key("operation-count");

  /** 8 bytes: the newest state index that a directory was invalidated at; missing if none was. */
  public static final byte[] INVALIDATED_INDEX = key("invalidated-index");

  /** 8 bytes: rows in `changes`; missing if there never were any. */
  public static final byte[] CHANGE_COUNT = key("change-count");

  /** 8 bytes: the state index from which {@code changes} is complete; missing like the count. */
  public static final byte[] CHANGES_FROM = key("changes-from");

  /** 8 bytes: rows in `leases`; missing before format level 7. */
  public static final byte[] LEASE_COUNT = key("lease-count");

  /** 8 bytes: rows in `skipped`; missing before format level 11. */
  public static final byte[] SKIPPED_ROWS = key("skipped-rows");

  /** 8 bytes: the number of rows in the family `hidden`; from format level 13 on. */
  public static final byte[] HIDDEN_ROWS = key("hidden-rows");

  /** 8 bytes: the state index of the upgrade to format level 7; missing if there was none. */
  public static final byte[] EVIDENCE_FROM = key("evidence-from");

  /** 8 bytes: the state index of the upgrade to format level 8; missing if there was none. */
  public static final byte[] ACLS_FROM = key("acls-from");

  /** 8 bytes: the next inode id at that upgrade; missing if there was none. */
  public static final byte[] FIRST_ACL_INODE_ID = key("first-acl-inode-id");

  /** {@link UncountedRows}; missing before format level 5, and once the totals are complete. */
  public static final byte[] UNCOUNTED = key("uncounted");

  /** A serialised ReadOnlySwitch: the last one. Missing if there was none. */
  public static final byte[] READ_ONLY = key("read-only");

  /** A serialised TimeRepairRow. Missing if cluster time was never set back. */
  public static final byte[] TIME_REPAIRS = key("time-repairs");

  /** A serialised StateVerdict: the last one. */
  public static final byte[] VERDICT = key("verdict");

  /**
   * A serialised Raft entry: the last applied one that lists the members. Missing if none was
   * applied since the upgrade from a release that did not record it.
   */
  public static final byte[] CONFIGURATION = key("configuration");

  private StateKeys() {}

  private static byte[] key(String name) {
    return name.getBytes(StandardCharsets.US_ASCII);
  }

  /** The Raft group whose log a store has applied; empty for a new store. */
  public static String groupId(RowReader store) {
    byte[] group = store.get(Family.STATE, GROUP_ID);
    byte[] id = group == null ? store.get(Family.STATE, CLUSTER_ID) : group;
    return id == null ? "" : KeyLayout.text(id);
  }
}
