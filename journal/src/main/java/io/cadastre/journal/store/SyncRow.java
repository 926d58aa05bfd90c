package io.cadastre.journal.store;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.nio.ByteBuffer;

/**
 * The row of the `sync` family: marks of a directory, and since when the store may differ. A mark
 * is the cluster time and state index just before the store was first asked; index 0 means never. A
 * newer mark replaces an older one, field pair by field pair. An invalidation is a state index.
 *
 * <pre>
 * offset  bytes  field
 *      0      1  format (the lowest that holds all fields that are not 0: 1, 2 from offset 41, 3 from 69),
 *                 or 4: as 3, and the invalidation of all entries announces no removal
 *      1     16  CHILDREN: time, index
 *     17     16  ALL: time, index
 *     33      8  the directory and all below it may differ
 *     41      8  its entries may differ, all of them
 *     49      8  single entries may differ: the newest index in the `stale` family
 *     57      4  number of those entries
 *     61      8  the newest invalidation of whatever kind, of the directory or anywhere below it
 *     69     40  {@link Evidence}
 * </pre>
 *
 * @param invalidatedIndex of the directory and all below it
 * @param entriesIndex of all its entries, but not of what is below those
 * @param unannounced whether that invalidation has named only the directory, and not each entry
 * @param namesIndex the newest of single entries
 * @param names how many single entries may differ
 * @param belowIndex the newest of all of these here and below; 0 also if there were only those of
 *     format level 3
 */
public record SyncRow(
    long childrenMillis,
    long childrenIndex,
    long allMillis,
    long allIndex,
    long invalidatedIndex,
    long entriesIndex,
    boolean unannounced,
    long namesIndex,
    int names,
    long belowIndex,
    Evidence evidence) {
  public static final SyncRow NONE = new SyncRow(0, 0, 0, 0, 0, 0, false, 0, 0, 0, Evidence.NONE);

  /** The time of a mark that records only a load, and not a comparison. */
  public static final long LOADED_MILLIS = 1;

  private static final byte SHORT = 1;
  private static final byte LONG = 2;
  private static final byte WITH_EVIDENCE = 3;
  private static final byte UNANNOUNCED = 4;

  /** The length of a row, by its format. */
  private static final int[] BYTES = {-1, 41, 69, 69 + Evidence.BYTES, 69 + Evidence.BYTES};

  /** The row of a directory. */
  public static SyncRow of(RowReader rows, long directoryId) {
    return decode(rows.get(Family.SYNC, KeyLayout.id(directoryId)));
  }

  public static SyncRow decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    ByteBuffer in = ByteBuffer.wrap(row);
    byte format = row.length == 0 ? 0 : in.get();
    if (format < SHORT || format > UNANNOUNCED || row.length != BYTES[format]) {
      throw new MetadataException(ErrorCode.CORRUPT, "A sync row has an unknown format");
    }
    long childrenMillis = in.getLong();
    long childrenIndex = in.getLong();
    long allMillis = in.getLong();
    long allIndex = in.getLong();
    long invalidated = in.getLong();
    return format == SHORT
        ? new SyncRow(
            childrenMillis,
            childrenIndex,
            allMillis,
            allIndex,
            invalidated,
            0,
            false,
            0,
            0,
            0,
            Evidence.NONE)
        : new SyncRow(
            childrenMillis,
            childrenIndex,
            allMillis,
            allIndex,
            invalidated,
            in.getLong(),
            format == UNANNOUNCED,
            in.getLong(),
            in.getInt(),
            in.getLong(),
            format == LONG ? Evidence.NONE : Evidence.read(in));
  }

  public byte[] encode() {
    boolean isShort = entriesIndex == 0 && namesIndex == 0 && names == 0 && belowIndex == 0;
    byte lowest = !evidence.equals(Evidence.NONE) ? WITH_EVIDENCE : isShort ? SHORT : LONG;
    byte format = unannounced ? UNANNOUNCED : lowest;
    ByteBuffer out =
        ByteBuffer.allocate(BYTES[format])
            .put(format)
            .putLong(childrenMillis)
            .putLong(childrenIndex)
            .putLong(allMillis)
            .putLong(allIndex)
            .putLong(invalidatedIndex);
    if (format >= LONG) {
      out.putLong(entriesIndex).putLong(namesIndex).putInt(names).putLong(belowIndex);
    }
    if (format >= WITH_EVIDENCE) {
      evidence.write(out);
    }
    return out.array();
  }

  /** With the CHILDREN mark, if it is newer. */
  public SyncRow withChildren(long millis, long index) {
    return newer(millis, index, childrenMillis, childrenIndex)
        ? withMarks(millis, index, allMillis, allIndex)
        : this;
  }

  /** With the ALL mark, if it is newer. */
  public SyncRow withAll(long millis, long index, long completeIndex) {
    return newer(millis, index, allMillis, allIndex)
        ? withMarks(childrenMillis, childrenIndex, millis, index)
            .withEvidence(evidence.withComplete(completeIndex))
        : this;
  }

  public SyncRow withEvidence(Evidence newEvidence) {
    return new SyncRow(
        childrenMillis,
        childrenIndex,
        allMillis,
        allIndex,
        invalidatedIndex,
        entriesIndex,
        unannounced,
        namesIndex,
        names,
        belowIndex,
        newEvidence);
  }

  private SyncRow withMarks(
      long newChildrenMillis, long newChildrenIndex, long newAllMillis, long newAllIndex) {
    return new SyncRow(
        newChildrenMillis,
        newChildrenIndex,
        newAllMillis,
        newAllIndex,
        invalidatedIndex,
        entriesIndex,
        unannounced,
        namesIndex,
        names,
        belowIndex,
        evidence);
  }

  /** Invalidates the directory and its subtree. */
  public SyncRow withInvalidation(long index) {
    return withInvalidations(Math.max(invalidatedIndex, index), namesIndex, names, belowIndex);
  }

  /**
   * Sets the newest index and the number of single invalid entries; both are 0 if there are none.
   */
  public SyncRow withNames(long newest, int count) {
    return withInvalidations(invalidatedIndex, newest, count, belowIndex);
  }

  /** Invalidates all entries, which replaces the invalidations of single ones. */
  public SyncRow withAllNames(long index) {
    return withEntries(Math.max(namesIndex, index), false).withNames(0, 0);
  }

  /** Invalidates all entries, and announces the removal of none. Single invalid entries stay. */
  public SyncRow withUnannouncedEntries(long index) {
    return withEntries(index, true);
  }

  private SyncRow withEntries(long index, boolean isUnannounced) {
    return new SyncRow(
        childrenMillis,
        childrenIndex,
        allMillis,
        allIndex,
        invalidatedIndex,
        Math.max(entriesIndex, index),
        isUnannounced,
        namesIndex,
        names,
        belowIndex,
        evidence);
  }

  /** Records an invalidation in or below this directory. */
  public SyncRow withBelow(long index) {
    return withInvalidations(invalidatedIndex, namesIndex, names, Math.max(belowIndex, index));
  }

  private SyncRow withInvalidations(
      long newInvalidated, long newNamesIndex, int newNames, long newBelow) {
    return new SyncRow(
        childrenMillis,
        childrenIndex,
        allMillis,
        allIndex,
        newInvalidated,
        entriesIndex,
        unannounced,
        newNamesIndex,
        newNames,
        newBelow,
        evidence);
  }

  private static boolean newer(long millis, long index, long oldMillis, long oldIndex) {
    return index > oldIndex || (index == oldIndex && millis > oldMillis);
  }
}
