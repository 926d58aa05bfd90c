package io.cadastre.hadoop.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;

/** The one place where the bytes of a user's file become text. */
final class TextFile {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /** What the JDK's decoders put in the place of invalid bytes. */
  private static final char REPLACEMENT = '\uFFFD';

  private TextFile() {}

  /**
   * Reads UTF-8, or UTF-16 with a byte order mark.
   *
   * @throws IOException for anything else; the message does not quote the file
   */
  static String read(String file) throws IOException {
    return decode(file, Files.readAllBytes(Paths.get(file)));
  }

  /** As {@link #read}, for a file that the caller has read. */
  static String decode(String file, byte[] bytes) throws IOException {
    String text =
        new String(bytes, hasUtf16Mark(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      // UTF-16 without a byte order mark has zeros.
      if (lines[i].indexOf(REPLACEMENT) >= 0 || lines[i].indexOf(0) >= 0) {
        throw new IOException(
            file
                + ", line "
                + (i + 1)
                + ": expected UTF-8, or UTF-16 with a byte order mark; save the file as UTF-8");
      }
    }
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }

  private static boolean hasUtf16Mark(byte[] bytes) {
    int first = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
    return first == 0xFEFF || first == 0xFFFE;
  }
}
