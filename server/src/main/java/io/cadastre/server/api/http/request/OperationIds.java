package io.cadastre.server.api.http.request;

import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.MetadataException;
import java.security.SecureRandom;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header `Operation-Id`: MILLIS-CLIENT-SEQUENCE, three whole numbers. Makes one for changes
 * that come without it. Thread-safe.
 */
public final class OperationIds {
  public static final String HEADER = "Operation-Id";

  /** The client will not send its sequences below this number again, so their answers can go. */
  static final String ANSWERED_BELOW = "Operations-Answered-Below";

  private static final Pattern FORM = Pattern.compile("([0-9]{1,18})-([0-9]{1,20})-([0-9]{1,18})");

  private final long client = new SecureRandom().nextLong() | 1;
  // Guarded by this.
  private final TreeSet<Long> open = new TreeSet<>();
  private long last;

  /** The id of this text. */
  static OperationId parse(String text) {
    Matcher numbers = FORM.matcher(text.trim());
    try {
      if (numbers.matches()) {
        return OperationId.newBuilder()
            .setMintedMillis(Long.parseLong(numbers.group(1)))
            .setClient(Long.parseUnsignedLong(numbers.group(2)))
            .setSequence(Long.parseLong(numbers.group(3)))
            .build();
      }
    } catch (NumberFormatException e) {
      // More than 64 bits.
      throw wrong(text);
    }
    throw wrong(text);
  }

  /** The value of {@link #ANSWERED_BELOW} in a request with this id. */
  static long parseAnsweredBelow(String text, OperationId id) {
    String digits = text.trim();
    if (!digits.matches("[0-9]{1,18}") || Long.parseLong(digits) > id.getSequence()) {
      throw MetadataException.invalid(
          ANSWERED_BELOW,
          "got '"
              + text
              + "'; expected the lowest sequence that this client may still send, at most "
              + id.getSequence());
    }
    return Long.parseLong(digits);
  }

  private static MetadataException wrong(String text) {
    return MetadataException.invalid(
        HEADER,
        "got '"
            + text
            + "'; expected MILLIS-CLIENT-SEQUENCE: the Unix time in milliseconds, a random"
            + " number that identifies the client, and a counter of its changes that starts at 1");
  }

  static String text(OperationId id) {
    return id.getMintedMillis()
        + "-"
        + Long.toUnsignedString(id.getClient())
        + "-"
        + id.getSequence();
  }

  /** One that nobody has had. Tell when it is {@link #answered}. */
  synchronized OperationId next() {
    open.add(++last);
    return OperationId.newBuilder()
        .setMintedMillis(System.currentTimeMillis())
        .setClient(client)
        .setSequence(last)
        .build();
  }

  synchronized void answered(OperationId id) {
    open.remove(id.getSequence());
  }

  /** Ids of this master below this number were answered and do not come again. */
  synchronized long ackedBelow() {
    return open.isEmpty() ? last + 1 : open.first();
  }
}
