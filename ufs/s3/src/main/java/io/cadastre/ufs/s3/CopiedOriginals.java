package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Remembers which version of an original was copied, where the copy got another ETag and so does
 * not show that. The text is part of a {@link StepPosition}: a checksum of each original's key and
 * ETag, or {@code *} once there are too many to journal with every step.
 */
record CopiedOriginals(String text) {
  static final CopiedOriginals NONE = new CopiedOriginals("");
  static final int MAX_OBJECTS = 10_000;

  private static final CopiedOriginals TOO_MANY = new CopiedOriginals("*");
  private static final int DIGITS = 8;

  CopiedOriginals with(List<ObjectStatus> originals) {
    if (equals(TOO_MANY) || text.length() / DIGITS + originals.size() > MAX_OBJECTS) {
      return TOO_MANY;
    }
    StringBuilder all = new StringBuilder(text);
    originals.forEach(original -> all.append(checksum(original)));
    return new CopiedOriginals(all.toString());
  }

  /** False only if this version of the object was certainly not copied. */
  boolean mayInclude(ObjectStatus original) {
    String checksum = checksum(original);
    for (int at = 0; at < text.length(); at += DIGITS) {
      if (text.startsWith(checksum, at)) {
        return true;
      }
    }
    return equals(TOO_MANY);
  }

  private static String checksum(ObjectStatus original) {
    CRC32C checksum = new CRC32C();
    checksum.update((original.key() + '\0' + original.fingerprint()).getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
