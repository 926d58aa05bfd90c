package io.cadastre.core.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The little of ASN.1 (ITU-T X.690, DER) that reading a key or certificate needs. */
final class Der {
  static final int INTEGER = 0x02;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int OBJECT_ID = 0x06;
  static final int SEQUENCE = 0x30;

  private Der() {}

  /** One value with its tag; its parts, if it is made of parts, one behind the other. */
  static byte[] value(int tag, byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    out.write(tag);
    if (length < 0x80) {
      out.write(length);
    } else {
      byte[] digits = BigInteger.valueOf(length).toByteArray();
      int from = digits[0] == 0 ? 1 : 0;
      out.write(0x80 | (digits.length - from));
      out.write(digits, from, digits.length - from);
    }
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }

  static byte[] integer(BigInteger number) {
    return value(INTEGER, number.toByteArray());
  }

  /**
   * An object identifier.
   *
   * @param dotted as {@code 1.2.840.10045.2.1}
   */
  static byte[] objectId(String dotted) {
    String[] words = dotted.split("\\.");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(Integer.parseInt(words[0]) * 40 + Integer.parseInt(words[1]));
    for (int i = 2; i < words.length; i++) {
      int arc = Integer.parseInt(words[i]);
      for (int shift = 28; shift > 0; shift -= 7) {
        if (arc >>> shift != 0) {
          out.write(0x80 | (arc >>> shift & 0x7f));
        }
      }
      out.write(arc & 0x7f);
    }
    return value(OBJECT_ID, out.toByteArray());
  }

  /** The tag of the value at the front; -1 if there is none. */
  static int nextTag(ByteBuffer from) {
    return from.hasRemaining() ? from.get(from.position()) & 0xff : -1;
  }

  /**
   * Takes one value from the front.
   *
   * @return its content
   * @throws IllegalArgumentException if there is none of this tag
   */
  static ByteBuffer take(ByteBuffer from, int tag) {
    if (!from.hasRemaining() || (from.get() & 0xff) != tag || !from.hasRemaining()) {
      throw new IllegalArgumentException("unexpected ASN.1 value");
    }
    int length = from.get() & 0xff;
    if (length > 0x80) {
      int digits = length & 0x7f;
      if (digits > 4 || digits > from.remaining()) {
        throw new IllegalArgumentException("invalid length of an ASN.1 value");
      }
      length = 0;
      for (int i = 0; i < digits; i++) {
        length = length << 8 | (from.get() & 0xff);
      }
    }
    if (length < 0 || length > from.remaining()) {
      throw new IllegalArgumentException("the ASN.1 value is truncated");
    }
    ByteBuffer content = from.slice(from.position(), length);
    from.position(from.position() + length);
    return content;
  }
}
