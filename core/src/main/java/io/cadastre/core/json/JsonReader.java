package io.cadastre.core.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads one JSON value with Gson's strict parser. An object becomes a Map in the order of the text,
 * an array a List, an integer that fits into 64 bits a Long, and any other number a Double.
 *
 * <p>The input is untrusted: HTTP bodies, queue messages and backup manifests. Besides everything
 * that RFC 8259 forbids, this class refuses duplicate members, a byte order mark, and more than 64
 * levels of nesting.
 */
public final class JsonReader {
  private static final int MAX_DEPTH = 64;
  private static final char BYTE_ORDER_MARK = 0xfeff;
  private static final String VALID_STRING = "valid escapes and no control character";
  private static final String DELIMITERS = " \t\r\n,:[]{}\"";
  private static final Pattern LITERAL =
      Pattern.compile(
          "true|false|null|-?(0|[1-9][0-9]*+)(\\.[0-9]++)?([eE][+-]?[0-9]++)?(?![-+.eE0-9])");

  private final String text;
  private final CountingReader input;
  private final com.google.gson.stream.JsonReader parser;

  /** What has to come next, for the error message. Gson's own messages are for programmers. */
  private String expected = "a value";

  private JsonReader(String text, int charactersPerRead) {
    this.text = text;
    this.input = new CountingReader(text, charactersPerRead);
    this.parser = new com.google.gson.stream.JsonReader(input);
    parser.setStrictness(Strictness.STRICT);
  }

  /**
   * Parses a text that consists of exactly one value.
   *
   * @throws IllegalArgumentException with the position of the error and what was expected there
   */
  public static Object read(String text) {
    // Gson would skip it.
    if (!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK) {
      throw invalid(0, "a value");
    }
    try {
      return new JsonReader(text, Integer.MAX_VALUE).document();
    } catch (IOException | IllegalArgumentException e) {
      return readToLocateError(text);
    }
  }

  /** Gson has no API for the position of an error, so it gets one character at a time. */
  private static Object readToLocateError(String text) {
    JsonReader reader = new JsonReader(text, 1);
    try {
      return reader.document();
    } catch (IOException e) {
      throw reader.syntaxError();
    }
  }

  private Object document() throws IOException {
    Object value = value(1);
    expected = "the end";
    if (parser.peek() != JsonToken.END_DOCUMENT) {
      throw syntaxError();
    }
    return value;
  }

  private Object value(int depth) throws IOException {
    return switch (parser.peek()) {
      case BEGIN_OBJECT -> object(depth);
      case BEGIN_ARRAY -> array(depth);
      case STRING -> {
        expected = VALID_STRING;
        yield parser.nextString();
      }
      case NUMBER -> number(parser.nextString());
      case BOOLEAN -> parser.nextBoolean();
      case NULL -> {
        parser.nextNull();
        yield null;
      }
      default -> throw syntaxError();
    };
  }

  private Map<String, Object> object(int depth) throws IOException {
    checkDepth(depth);
    Map<String, Object> members = new LinkedHashMap<>();
    parser.beginObject();
    expected = "a name in quotes, or }";
    while (parser.hasNext()) {
      expected = VALID_STRING;
      String name = parser.nextName();
      expected = "a colon and a value";
      Object value = value(depth + 1);
      if (members.containsKey(name)) {
        // The parser reads one character past a number or a keyword.
        boolean readAhead =
            !(value instanceof String || value instanceof Map || value instanceof List);
        throw invalid(input.position - (readAhead ? 1 : 0), "no duplicate of member " + name);
      }
      members.put(name, value);
      expected = "a comma and a name in quotes, or }";
    }
    parser.endObject();
    return members;
  }

  private List<Object> array(int depth) throws IOException {
    checkDepth(depth);
    List<Object> elements = new ArrayList<>();
    parser.beginArray();
    expected = "a value, or ]";
    while (parser.hasNext()) {
      elements.add(value(depth + 1));
      expected = "a comma and a value, or ]";
    }
    parser.endArray();
    return elements;
  }

  private static Object number(String digits) {
    try {
      return Long.valueOf(digits);
    } catch (NumberFormatException e) {
      // It has a fraction or an exponent, or is too large.
      return Double.valueOf(digits);
    }
  }

  private void checkDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw invalid(input.position, "at most " + MAX_DEPTH + " levels of nesting");
    }
  }

  private IllegalArgumentException syntaxError() {
    int lastRead = input.position - 1;
    int index = expected.equals(VALID_STRING) ? lastRead : errorInLiteral(lastRead);
    return invalid(index, index == text.length() ? "more input" : expected);
  }

  /**
   * The parser reads ahead in a number or keyword. The error is at its start if it is malformed,
   * and else after it.
   */
  private int errorInLiteral(int lastRead) {
    int start = lastRead;
    while (start > 0 && DELIMITERS.indexOf(text.charAt(start - 1)) < 0) {
      start--;
    }
    Matcher literal = LITERAL.matcher(text).region(start, text.length());
    return literal.lookingAt() ? Math.min(lastRead, literal.end()) : start;
  }

  private static IllegalArgumentException invalid(int index, String expected) {
    return new IllegalArgumentException(
        "invalid JSON at character " + (index + 1) + ": expected " + expected);
  }

  /** Counts the characters that the parser has taken. */
  private static final class CountingReader extends Reader {
    private final String text;
    private final int charactersPerRead;

    /** Characters read so far. The end of the text counts as one more. */
    private int position;

    CountingReader(String text, int charactersPerRead) {
      this.charactersPerRead = charactersPerRead;
      this.text = text;
    }

    @Override
    public int read(char[] buffer, int offset, int length) {
      if (position >= text.length()) {
        position = text.length() + 1;
        return -1;
      }
      int count = Math.min(Math.min(length, charactersPerRead), text.length() - position);
      text.getChars(position, position + count, buffer, offset);
      position += count;
      return count;
    }

    @Override
    public void close() {}
  }
}
