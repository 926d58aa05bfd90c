package io.cadastre.journal.store;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The row of the `leases` family. Its key is a path and not an inode, because an upload goes to its
 * key in the store whatever happens to the directories above it.
 *
 * @param writers the uploads that have begun and not ended
 * @param begunMillis the cluster time at which the last of them began
 * @param keyLeases the rows of the `key-leases` family that include this path
 * @param owner the user whose key lease claims the entry at this path; empty if none does
 * @param named the users of the open uploads, the newest last. Earlier format levels name none
 */
public record WriteLeaseRow(
    int writers, long begunMillis, int keyLeases, String owner, List<Writer> named) {
  public static final WriteLeaseRow NONE = new WriteLeaseRow(0, 0, 0, "", List.of());

  /**
   * The open uploads of one user.
   *
   * @param sinceIndex the state index at which the last of them began
   * @param mode the permission bits that all of them have requested
   */
  public record Writer(String user, int uploads, long sinceIndex, int mode) {}

  private static final byte FORMAT = 1;
  private static final byte WITH_KEY_LEASES = 2;
  private static final byte WITH_WRITERS = 3;
  private static final int BYTES = 1 + Integer.BYTES + Long.BYTES;
  private static final int WRITER_BYTES = 3 * Integer.BYTES + Long.BYTES;

  /** Ends the parent's path in a key, so that the leases of one directory are adjacent. */
  private static final char SEPARATOR = '\0';

  /** Returns {@link #NONE} for null. */
  public static WriteLeaseRow decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    boolean isLong =
        row.length >= BYTES + Integer.BYTES
            && (row[0] == WITH_KEY_LEASES || row[0] == WITH_WRITERS);
    if (!isLong && (row.length != BYTES || row[0] != FORMAT)) {
      throw new MetadataException(ErrorCode.CORRUPT, "A lease row has an unknown format");
    }
    ByteBuffer in = ByteBuffer.wrap(row, 1, row.length - 1);
    int writers = in.getInt();
    long begunMillis = in.getLong();
    int keyLeases = isLong ? in.getInt() : 0;
    List<Writer> named = row[0] == WITH_WRITERS ? decodeWriters(in) : List.of();
    return new WriteLeaseRow(
        writers, begunMillis, keyLeases, StandardCharsets.UTF_8.decode(in).toString(), named);
  }

  private static List<Writer> decodeWriters(ByteBuffer in) {
    List<Writer> named = new ArrayList<>();
    try {
      for (int left = in.getInt(); left > 0; left--) {
        int length = in.getInt();
        String user = StandardCharsets.UTF_8.decode(in.slice(in.position(), length)).toString();
        in.position(in.position() + length);
        named.add(new Writer(user, in.getInt(), in.getLong(), in.getInt()));
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A lease row is truncated", e);
    }
    return List.copyOf(named);
  }

  public byte[] encode() {
    if (keyLeases == 0 && named.isEmpty()) {
      return ByteBuffer.allocate(BYTES).put(FORMAT).putInt(writers).putLong(begunMillis).array();
    }
    byte[] users = named.isEmpty() ? new byte[0] : encodeWriters();
    byte[] name = (keyLeases == 0 ? "" : owner).getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(BYTES + Integer.BYTES + users.length + name.length)
        .put(named.isEmpty() ? WITH_KEY_LEASES : WITH_WRITERS)
        .putInt(writers)
        .putLong(begunMillis)
        .putInt(keyLeases)
        .put(users)
        .put(name)
        .array();
  }

  private byte[] encodeWriters() {
    List<byte[]> users =
        named.stream().map(writer -> writer.user().getBytes(StandardCharsets.UTF_8)).toList();
    ByteBuffer out =
        ByteBuffer.allocate(
            Integer.BYTES + users.stream().mapToInt(user -> WRITER_BYTES + user.length).sum());
    out.putInt(named.size());
    for (int i = 0; i < named.size(); i++) {
      out.putInt(users.get(i).length).put(users.get(i));
      out.putInt(named.get(i).uploads()).putLong(named.get(i).sinceIndex());
      out.putInt(named.get(i).mode());
    }
    return out.array();
  }

  public Optional<Writer> writer(String user) {
    return named.stream().filter(writer -> writer.user().equals(user)).findFirst();
  }

  /** Whether an upload is open that began below the format level that names writers. */
  public boolean hasUnnamedWriter() {
    return writers > named.stream().mapToInt(Writer::uploads).sum();
  }

  /**
   * @param user empty for an upload without a name
   */
  public WriteLeaseRow begun(String user, int mode, long millis, long stateIndex) {
    List<Writer> all = new ArrayList<>(named);
    Optional<Writer> earlier = writer(user);
    if (earlier.isPresent()) {
      all.remove(earlier.get());
      all.add(
          new Writer(user, earlier.get().uploads() + 1, stateIndex, mode & earlier.get().mode()));
    } else if (!user.isEmpty()) {
      all.add(new Writer(user, 1, stateIndex, mode));
    }
    return new WriteLeaseRow(writers + 1, millis, keyLeases, owner, List.copyOf(all));
  }

  /**
   * @param user empty for an upload without a name, or else the oldest one
   */
  public WriteLeaseRow ended(String user) {
    if (user.isEmpty() ? writers == 0 : writer(user).isEmpty()) {
      return this;
    }
    String whose = user.isEmpty() && !hasUnnamedWriter() ? named.get(0).user() : user;
    List<Writer> all = new ArrayList<>();
    for (Writer writer : named) {
      int uploads = writer.uploads() - (writer.user().equals(whose) ? 1 : 0);
      if (uploads > 0) {
        all.add(new Writer(writer.user(), uploads, writer.sinceIndex(), writer.mode()));
      }
    }
    return new WriteLeaseRow(writers - 1, begunMillis, keyLeases, owner, List.copyOf(all));
  }

  /** Without any upload. */
  public WriteLeaseRow expired() {
    return new WriteLeaseRow(0, 0, keyLeases, owner, List.of());
  }

  /** Adds to the number of key leases. The first owner stays. */
  public WriteLeaseRow plusKeyLeases(int difference, String claimant) {
    return new WriteLeaseRow(
        writers, begunMillis, keyLeases + difference, owner.isEmpty() ? claimant : owner, named);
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
