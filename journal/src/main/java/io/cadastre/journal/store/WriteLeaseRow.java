package io.cadastre.journal.store;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The row of the `leases` family. Its key is a path and not an inode, because an upload goes to its
 * key in the store whatever happens to the directories above it.
 *
 * @param writers the uploads that have begun and not ended
 * @param begunMillis the cluster time at which the last of them began
 * @param keyLeases the rows of the `key-leases` family that include this path
 * @param owner the owner of an entry that a sync creates at this path; empty for the usual one
 */
public record WriteLeaseRow(int writers, long begunMillis, int keyLeases, String owner) {
  public static final WriteLeaseRow NONE = new WriteLeaseRow(0, 0, 0, "");

  private static final byte FORMAT = 1;
  private static final byte WITH_KEY_LEASES = 2;
  private static final int BYTES = 1 + Integer.BYTES + Long.BYTES;

  /** Ends the parent's path in a key, so that the leases of one directory are adjacent. */
  private static final char SEPARATOR = '\0';

  /** Returns {@link #NONE} for null. */
  public static WriteLeaseRow decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    boolean isLong = row.length >= BYTES + Integer.BYTES && row[0] == WITH_KEY_LEASES;
    if (!isLong && (row.length != BYTES || row[0] != FORMAT)) {
      throw new MetadataException(ErrorCode.CORRUPT, "A lease row has an unknown format");
    }
    ByteBuffer in = ByteBuffer.wrap(row, 1, row.length - 1);
    return new WriteLeaseRow(
        in.getInt(),
        in.getLong(),
        isLong ? in.getInt() : 0,
        StandardCharsets.UTF_8.decode(in).toString());
  }

  public byte[] encode() {
    if (keyLeases == 0) {
      return ByteBuffer.allocate(BYTES).put(FORMAT).putInt(writers).putLong(begunMillis).array();
    }
    byte[] name = owner.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(BYTES + Integer.BYTES + name.length)
        .put(WITH_KEY_LEASES)
        .putInt(writers)
        .putLong(begunMillis)
        .putInt(keyLeases)
        .put(name)
        .array();
  }

  public WriteLeaseRow withWriters(int count, long millis) {
    return new WriteLeaseRow(Math.max(0, count), millis, keyLeases, owner);
  }

  /** Adds to the number of key leases. The first owner stays. */
  public WriteLeaseRow plusKeyLeases(int difference, String claimant) {
    return new WriteLeaseRow(
        writers, begunMillis, keyLeases + difference, owner.isEmpty() ? claimant : owner);
  }

  public static byte[] key(NamespacePath path) {
    return bytes(path.parent(), SEPARATOR + path.name());
  }

  public static NamespacePath path(byte[] key) {
    return NamespacePath.of(KeyLayout.text(key).replace(SEPARATOR, '/'));
  }

  /** The leases of a directory's own entries. Close the cursor. */
  public static RowCursor scanEntries(RowReader rows, NamespacePath directory) {
    return scan(rows, directory, SEPARATOR);
  }

  /** The leases in a directory's subdirectories, at any depth. Close the cursor. */
  public static RowCursor scanDeeper(RowReader rows, NamespacePath directory) {
    return scan(rows, directory, '/');
  }

  private static RowCursor scan(RowReader rows, NamespacePath directory, char next) {
    return rows.scan(
        Family.LEASES,
        bytes(directory, String.valueOf(next)),
        bytes(directory, String.valueOf((char) (next + 1))));
  }

  private static byte[] bytes(NamespacePath directory, String rest) {
    return ((directory.isRoot() ? "" : directory.toString()) + rest)
        .getBytes(StandardCharsets.UTF_8);
  }
}
