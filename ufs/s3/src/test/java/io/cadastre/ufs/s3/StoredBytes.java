package io.cadastre.ufs.s3;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * The content of an object or part: {@code head}, followed by zeros up to {@code size}. The zeros
 * take no memory, so a test can copy gigabytes.
 */
public record StoredBytes(byte[] head, long size) {
  static StoredBytes of(byte[] bytes) {
    return new StoredBytes(bytes, bytes.length);
  }

  static StoredBytes join(List<StoredBytes> parts) {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    long size = 0;
    for (StoredBytes part : parts) {
      if (part.head.length > 0) {
        head.writeBytes(new byte[Math.toIntExact(size - head.size())]);
        head.writeBytes(part.head);
      }
      size += part.size;
    }
    return new StoredBytes(head.toByteArray(), size);
  }

  StoredBytes slice(long start, long end) {
    return new StoredBytes(
        Arrays.copyOfRange(
            head, (int) Math.min(start, head.length), (int) Math.min(end, head.length)),
        end - start);
  }

  byte[] toArray() {
    return Arrays.copyOf(head, Math.toIntExact(size));
  }

  /** The MD5 in hexadecimal. Implicit zeros contribute only their number. */
  String digest() {
    try {
      MessageDigest md5 = MessageDigest.getInstance("MD5");
      md5.update(head);
      if (size > head.length) {
        md5.update(Long.toString(size).getBytes(StandardCharsets.UTF_8));
      }
      return HexFormat.of().formatHex(md5.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
