package io.cadastre.journal.store;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The range of `children` keys that the totals do not include yet. It begins as all directories
 * that exist when the cluster reaches format level 5, and each CountRows record moves its start.
 * The end is fixed, so the count finishes however fast new directories are created. Immutable.
 *
 * <p>The stored form ({@link StateKeys#UNCOUNTED}) is the number of counted rows (8 bytes), the end
 * (8 bytes), and the start.
 */
public final class UncountedRows {
  /** The totals include every row. */
  public static final UncountedRows NONE = new UncountedRows(0, 0, KeyLayout.firstChild(0));

  private static final int HEAD = 2 * Long.BYTES;

  private final long countedRows;
  private final long endDirectoryId;
  private final byte[] from;

  private UncountedRows(long countedRows, long endDirectoryId, byte[] from) {
    this.countedRows = countedRows;
    this.endDirectoryId = endDirectoryId;
    this.from = from;
  }

  /** The entries of all directories with an id below this one. */
  public static UncountedRows below(long endDirectoryId) {
    return new UncountedRows(0, endDirectoryId, NONE.from);
  }

  /**
   * Reads the range from the `state` family.
   *
   * @throws MetadataException CORRUPT
   */
  public static UncountedRows of(RowReader store) {
    byte[] value = store.get(Family.STATE, StateKeys.UNCOUNTED);
    if (value == null) {
      return NONE;
    }
    if (value.length < HEAD + Long.BYTES) {
      throw new MetadataException(ErrorCode.CORRUPT, "The position of the count cannot be parsed");
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    return new UncountedRows(
        in.getLong(), in.getLong(), Arrays.copyOfRange(value, HEAD, value.length));
  }

  public byte[] encode() {
    return ByteBuffer.allocate(HEAD + from.length)
        .putLong(countedRows)
        .putLong(endDirectoryId)
        .put(from)
        .array();
  }

  public boolean isEmpty() {
    return endDirectoryId == 0;
  }

  public boolean contains(byte[] childKey) {
    return KeyLayout.parentOf(childKey) < endDirectoryId
        && Arrays.compareUnsigned(childKey, from) >= 0;
  }

  /** The first key of the range. */
  public byte[] from() {
    return from.clone();
  }

  /** How many rows the count has read so far. */
  public long countedRows() {
    return countedRows;
  }

  /** The range that remains after this many more rows, of which `next` is the first uncounted. */
  public UncountedRows after(long rows, byte[] next) {
    return new UncountedRows(countedRows + rows, endDirectoryId, next);
  }
}
