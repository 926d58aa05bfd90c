package io.cadastre.core.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * Reads the format of {@link Properties} and keeps what that class forgets: the line of each entry,
 * entries whose key came before, and backslashes that the format swallows.
 */
final class PropertiesReader {
  /**
   * One entry.
   *
   * @param line counts from 1 and is the line its key is on
   * @param swallowed the first backslash, with the letter behind it, that is not in the value
   *     because the format knows no such escape; empty if there is none
   */
  record Entry(String key, String value, int line, String swallowed) {
    Entry(String key, String value, int line) {
      this(key, value, line, "");
    }
  }

  /** Letters that mean something behind a backslash. */
  private static final String ESCAPES = "tnrfu";

  private PropertiesReader() {}

  /**
   * @throws IOException naming the line of a malformed escape
   */
  static List<Entry> read(String text) throws IOException {
    List<Entry> entries = new ArrayList<>();
    String[] lines = text.split("\r\n|\r|\n", -1);
    for (int i = 0; i < lines.length; i++) {
      int first = i;
      String start = TypedText.stripped(lines[i]);
      if (start.isEmpty() || TypedText.isComment(start) || start.charAt(0) == '!') {
        continue;
      }
      StringBuilder logical = new StringBuilder(lines[i]);
      while (continues(lines[i]) && i + 1 < lines.length) {
        i++;
        logical.append('\n').append(lines[i]);
      }
      entry(logical.toString(), first + 1).ifPresent(entries::add);
    }
    return entries;
  }

  /** An odd number of backslashes at the end joins a line with the next one. */
  private static boolean continues(String line) {
    int backslashes = 0;
    while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
      backslashes++;
    }
    return backslashes % 2 == 1;
  }

  private static Optional<Entry> entry(String logicalLine, int line) throws IOException {
    Properties one = new Properties();
    try {
      one.load(new StringReader(logicalLine));
    } catch (IllegalArgumentException e) {
      throw new IOException("line " + line + ": " + e.getMessage(), e);
    }
    // A lone backslash before nothing is an entry to nobody.
    return one.stringPropertyNames().stream()
        .findFirst()
        .map(key -> new Entry(key, one.getProperty(key), line, swallowed(logicalLine)));
  }

  private static String swallowed(String logicalLine) {
    for (int i = logicalLine.indexOf('\\'); i >= 0; i = logicalLine.indexOf('\\', i + 2)) {
      boolean unknown =
          i + 1 < logicalLine.length()
              && Character.isLetterOrDigit(logicalLine.charAt(i + 1))
              && ESCAPES.indexOf(logicalLine.charAt(i + 1)) < 0;
      if (unknown) {
        return logicalLine.substring(i, i + 2);
      }
    }
    return "";
  }
}
