package io.cadastre.server.sync.run;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.ufs.spi.UfsStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Remembers which listed entries were equal to a directory's rows, so that a sync can recognize
 * them without reading a row. A digest covers both sides of the comparison: the entries, and the
 * directory's change index, which every change of a row raises. So it never needs to be
 * invalidated.
 *
 * <p>Each span has one slot in a fixed table, and a collision only costs a comparison. Thread-safe:
 * the halves of two racing digests match no span. It lives for one term.
 */
public final class SpanDigests {
  private final AtomicLongArray halves =
      new AtomicLongArray(2 * MemoryBudget.ofProcess().items(MemoryBound.SPAN_DIGESTS));

  /** The first 128 bits of a SHA-256, and a hash of their span, which selects the slot. */
  public record Digest(int span, long high, long low) {}

  /**
   * @param after the name before the span
   * @param upTo its last name; null if it has no end
   * @param compared names the attributes that are compared, which depend on the store
   */
  public static Digest of(
      long directoryId,
      long changeIndex,
      String after,
      String upTo,
      String compared,
      List<UfsStatus> entries) {
    MessageDigest sha = Sha256.digest();
    ByteBuffer numbers = ByteBuffer.allocate(3 * Long.BYTES);
    sha.update(numbers.putLong(directoryId).putLong(changeIndex).array());
    update(sha, after + "/" + (upTo == null ? "/" : upTo));
    update(sha, compared);
    for (UfsStatus entry : entries) {
      numbers.clear().putLong(entry.size()).putLong(entry.mtimeMillis());
      sha.update(numbers.putInt(entry.mode()).putInt(entry.kind().ordinal()).array());
      update(sha, entry.name());
      update(sha, entry.fingerprint());
      update(sha, entry.contentId());
      update(sha, entry.owner());
      update(sha, entry.group());
      update(sha, entry.linkTarget());
      update(sha, entry.acl().isNone() ? "" : entry.acl().toString());
    }
    ByteBuffer bits = ByteBuffer.wrap(sha.digest());
    long spread = (31 * directoryId + after.hashCode()) * 0x9E3779B97F4A7C15L;
    return new Digest((int) (spread >>> Integer.SIZE), bits.getLong(), bits.getLong());
  }

  /** Ends the text with a byte that UTF-8 never has. */
  private static void update(MessageDigest sha, String text) {
    if (!text.isEmpty()) {
      sha.update(text.getBytes(StandardCharsets.UTF_8));
    }
    sha.update((byte) 0xff);
  }

  public boolean contains(Digest digest) {
    int first = firstHalf(digest);
    return halves.get(first) == digest.high() && halves.get(first + 1) == digest.low();
  }

  public void add(Digest digest) {
    int first = firstHalf(digest);
    halves.set(first, digest.high());
    halves.set(first + 1, digest.low());
  }

  /** The size of the table, whether or not its slots are in use. */
  public long bytes() {
    return (long) Long.BYTES * halves.length();
  }

  private int firstHalf(Digest digest) {
    long slots = halves.length() / 2;
    return 2 * (int) ((Integer.toUnsignedLong(digest.span()) * slots) >>> Integer.SIZE);
  }
}
