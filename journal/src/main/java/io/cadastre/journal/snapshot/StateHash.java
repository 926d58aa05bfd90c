package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.function.LongConsumer;

/**
 * What makes two replicas the same: SHA-256 over (family name, key, value) of every row, each
 * prefixed by its length in 4 bytes, in the order of the families and of their keys. The family
 * `state` is left out: it holds positions, not content. The definition never changes, since hashes
 * are recorded in backups and in test data.
 *
 * @param hash hexadecimal, lower case
 * @param rows rows that went into it
 */
public record StateHash(String hash, long rows) {
  private static final byte[] FIRST = new byte[0];
  private static final int PROGRESS_ROWS = 1 << 12;

  /** Rows are digested in bulk, because a call of the digest costs more than a short field. */
  private static final int BUFFER_BYTES = 16 << 10;

  /** Reads every row; takes about a second per million of them. */
  public static StateHash of(RowReader reader) {
    return of(reader, rows -> {});
  }

  /**
   * As above.
   *
   * @param progress gets the number of rows done, every few thousand rows; may throw to end the
   *     work
   */
  public static StateHash of(RowReader reader, LongConsumer progress) {
    MessageDigest digest = Sha256.digest();
    ByteBuffer pending = ByteBuffer.allocate(BUFFER_BYTES);
    long rows = 0;
    for (Family family : Family.values()) {
      if (family == Family.STATE) {
        continue;
      }
      byte[] name = family.storedName().getBytes(StandardCharsets.UTF_8);
      try (RowCursor cursor = reader.scan(family, FIRST, null)) {
        for (; cursor.valid(); cursor.next()) {
          add(digest, pending, name);
          add(digest, pending, cursor.key());
          add(digest, pending, cursor.value());
          if (++rows % PROGRESS_ROWS == 0) {
            progress.accept(rows);
          }
        }
      }
    }
    digest.update(pending.flip());
    return new StateHash(Sha256.hex(digest.digest()), rows);
  }

  private static void add(MessageDigest digest, ByteBuffer pending, byte[] bytes) {
    if (pending.remaining() >= Integer.BYTES + bytes.length) {
      pending.putInt(bytes.length).put(bytes);
      return;
    }
    digest.update(pending.flip());
    digest.update(pending.clear().putInt(bytes.length).flip());
    digest.update(bytes);
    pending.clear();
  }
}
