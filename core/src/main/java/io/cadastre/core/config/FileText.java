package io.cadastre.core.config;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Turns the bytes of a user's file into text. They are UTF-8, unless a byte order mark says that
 * they are UTF-16.
 */
public final class FileText {
  /** Stands for invalid bytes. Valid text has no half of a surrogate pair. */
  private static final char INVALID = '\udc00';

  private FileText() {}

  /**
   * Reads a whole file.
   *
   * @throws IOException also if it is larger than {@code maxBytes}, or is not text; the message
   *     never quotes the file
   */
  public static String read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new IOException("the file is larger than " + maxBytes + " bytes");
      }
      String text = reader(new ByteArrayInputStream(bytes)).readAllAsString();
      List<String> lines = isText(text) ? List.of() : text.lines().toList();
      for (int i = 0; i < lines.size(); i++) {
        if (!isText(lines.get(i))) {
          throw new IOException("line " + (i + 1) + " is not UTF-8 text; save the file as UTF-8");
        }
      }
      return text;
    }
  }

  /** Reads past invalid bytes, so the caller must check each line with {@link #isText}. */
  public static Reader reader(InputStream bytes) throws IOException {
    BOMInputStream marked =
        BOMInputStream.builder()
            .setInputStream(bytes)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    CharsetDecoder decoder =
        Charset.forName(marked.hasBOM() ? marked.getBOMCharsetName() : "UTF-8")
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(String.valueOf(INVALID));
    return new BufferedReader(new InputStreamReader(marked, decoder));
  }

  /** False for invalid bytes, and for NUL, which UTF-16 without a byte order mark is full of. */
  public static boolean isText(String text) {
    return text.codePoints().noneMatch(c -> c == INVALID || c == 0);
  }
}
