package io.cadastre.journal.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds and parses the keys of the inode store. Numbers are 8 bytes, big-endian, so that keys sort
 * numerically. Names are UTF-8, so that a directory's entries sort as stores list them. Each {@code
 * ReplicatedTable} defines and documents the keys and values of its own rows.
 *
 * <pre>
 * family      key                          value
 * children    parent id, name              InodeRow. The root: parent id 0, empty name
 * directories inode id                     DirectoryRow: parent and name, and indexes of structural changes
 * mounts      mount id                     PutMount
 * policies    path, UTF-8                  PutPolicy
 * sync        directory id                 SyncRow: marks CHILDREN and ALL, invalidations
 * operations  client, sequence             OperationAnswer
 *             client, 2^64-1               8 bytes: lower sequences are answered and removed; 8 bytes: cluster time of that
 * intents     client, sequence             OpenIntent
 * detached    directory id                 8 bytes: state index at which it was detached
 * tasks       task id                      PutTask
 * stale       parent id, name              8 bytes: state index since which this entry may differ from the store
 * changes     state index, number          StoreChanged
 * peers       cluster id, UTF-8            Peer
 * events      name of the source, UTF-8     PutEventSource
 * totals      directory id                 TotalsRow: sums and maxima over everything below
 * incomplete  parent id, name              8 bytes: creation time of this incomplete file, UTC ms
 * leases      parent path, 0, name         WriteLeaseRow: the uploads to this path
 * key-leases  lease id                     PutKeyLease
 * keys        directory id                 DirectoryKeys
 * tokens      token id                     PutToken
 * feeds       feed id                      FeedRow
 * feed-changes feed id, sequence           FeedChangeRow
 * skipped     parent id, directory id      SkippedRow
 * hidden      parent id, name              InodeBody: the permissions of an excluded entry
 *             2^62 + mount id, store path  InodeBody: the retained attributes of a deleted name
 * state       fixed names, see StateKeys   positions and counters
 * </pre>
 */
public final class KeyLayout {
  /** The sequence number of a client's watermark. No operation has it. */
  public static final long WATERMARK = -1L;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private KeyLayout() {}

  /** Key of a directory entry. */
  public static byte[] child(long parentId, byte[] name) {
    byte[] key = new byte[8 + name.length];
    LONG.set(key, 0, parentId);
    System.arraycopy(name, 0, key, 8, name.length);
    return key;
  }

  /** Key of a directory entry. */
  public static byte[] child(long parentId, String name) {
    return child(parentId, name.getBytes(StandardCharsets.UTF_8));
  }

  /** The first key of a directory's entries. */
  public static byte[] firstChild(long parentId) {
    return id(parentId);
  }

  /** The first key after a directory's entries. */
  public static byte[] afterChildren(long parentId) {
    return id(parentId + 1);
  }

  /** The first key after this one. */
  public static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  public static long parentOf(byte[] childKey) {
    return (long) LONG.get(childKey, 0);
  }

  public static byte[] nameBytesOf(byte[] childKey) {
    return Arrays.copyOfRange(childKey, 8, childKey.length);
  }

  public static String nameOf(byte[] childKey) {
    return new String(childKey, 8, childKey.length - 8, StandardCharsets.UTF_8);
  }

  /** A stored name as text. */
  public static String text(byte[] name) {
    return new String(name, StandardCharsets.UTF_8);
  }

  /** A key that is one number: the id of a directory, a mount, a detached subtree or a task. */
  public static byte[] id(long id) {
    byte[] key = new byte[8];
    LONG.set(key, 0, id);
    return key;
  }

  public static long idOf(byte[] key) {
    return (long) LONG.get(key, 0);
  }

  public static byte[] policy(String path) {
    return path.getBytes(StandardCharsets.UTF_8);
  }

  public static byte[] peer(String clusterId) {
    return clusterId.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * The key of a stored response or of an intent. With {@link #WATERMARK}, the key of a client's
   * watermark.
   */
  public static byte[] operation(long client, long sequence) {
    byte[] key = new byte[16];
    LONG.set(key, 0, client);
    LONG.set(key, 8, sequence);
    return key;
  }

  /** The key of a store change. The changes of one state index are numbered from 0. */
  public static byte[] change(long stateIndex, long number) {
    return operation(stateIndex, number);
  }

  public static byte[] eventSource(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  public static long changeIndexOf(byte[] changeKey) {
    return (long) LONG.get(changeKey, 0);
  }

  public static long clientOf(byte[] operationKey) {
    return (long) LONG.get(operationKey, 0);
  }

  public static long sequenceOf(byte[] operationKey) {
    return (long) LONG.get(operationKey, 8);
  }
}
