package io.cadastre.core.json;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A JSON object under construction, its members in the order they were put. Values: null, Boolean,
 * Number (finite), Json, Collection or Map of these; anything else is its text (a Path, too, which
 * is Iterable). {@link #toString} gives one line.
 */
public final class Json {
  private static final DateTimeFormatter ISO =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT);

  private final Map<String, Object> members = new LinkedHashMap<>();

  public static Json object() {
    return new Json();
  }

  public Json put(String name, Object value) {
    members.put(name, value);
    return this;
  }

  /** Leaves the member out if the text is empty. */
  public Json putIfPresent(String name, String value) {
    return value.isEmpty() ? this : put(name, value);
  }

  /** A moment: `nameMillis` in UTC milliseconds, `name` as ISO-8601; both null at 0, for never. */
  public Json time(String name, long millis) {
    return moment(name, millis == 0 ? null : millis);
  }

  /** The same, where 0 is a moment like any other, and null is one that is not known. */
  Json moment(String name, Long millis) {
    put(name + "Millis", millis);
    return put(name, millis == null ? null : utc(millis));
  }

  /** ISO-8601 in UTC with milliseconds: `2026-11-21T13:03:07.250Z`. */
  public static String utc(long millis) {
    if (JsonBytes.hasFourDigitYear(millis)) {
      return JsonBytes.utcText(millis);
    }
    return ISO.format(Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }

  /** A list of objects made from others. */
  public <T> Json putAll(
      String name, Iterable<T> values, java.util.function.Function<T, ?> toJson) {
    List<Object> list = new ArrayList<>();
    values.forEach(value -> list.add(toJson.apply(value)));
    return put(name, list);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    appendObject(text, members);
    return text.toString();
  }

  /** In UTF-8, with a line feed at the end. */
  public byte[] toLine() {
    StringBuilder text = new StringBuilder(32 * members.size());
    appendObject(text, members);
    return text.append('\n').toString().getBytes(StandardCharsets.UTF_8);
  }

  void forEach(BiConsumer<String, Object> member) {
    members.forEach(member);
  }

  /** Any value as JSON. */
  static String text(Object value) {
    StringBuilder text = new StringBuilder();
    appendValue(text, value);
    return text.toString();
  }

  /** A text as JSON has it, in quotes. */
  static String quoted(String text) {
    StringBuilder quoted = new StringBuilder(text.length() + 2);
    appendString(quoted, text);
    return quoted.toString();
  }

  private static void appendValue(StringBuilder text, Object value) {
    if (value instanceof String string) {
      appendString(text, string);
    } else if (value instanceof Long number) {
      text.append(number.longValue());
    } else if (value == null || value instanceof Boolean) {
      text.append(value);
    } else if (value instanceof Number number) {
      if (!Double.isFinite(number.doubleValue())) {
        throw new IllegalArgumentException("JSON cannot represent the number " + number);
      }
      text.append(number);
    } else if (value instanceof Json json) {
      appendObject(text, json.members);
    } else if (value instanceof Map<?, ?> map) {
      appendObject(text, map);
    } else if (value instanceof Collection<?> list) {
      appendArray(text, list);
    } else {
      appendString(text, value.toString());
    }
  }

  private static void appendObject(StringBuilder text, Map<?, ?> members) {
    text.append('{');
    String separator = "";
    for (Map.Entry<?, ?> member : members.entrySet()) {
      text.append(separator);
      appendString(text, String.valueOf(member.getKey()));
      text.append(':');
      appendValue(text, member.getValue());
      separator = ",";
    }
    text.append('}');
  }

  private static void appendArray(StringBuilder text, Collection<?> values) {
    text.append('[');
    String separator = "";
    for (Object value : values) {
      text.append(separator);
      appendValue(text, value);
      separator = ",";
    }
    text.append(']');
  }

  /** Also the second half of a character that takes two. */
  private static boolean isHidden(String value, int index) {
    boolean second =
        index > 0
            && Character.isLowSurrogate(value.charAt(index))
            && Character.isHighSurrogate(value.charAt(index - 1));
    return HiddenCharacters.isHidden(value, second ? index - 1 : index);
  }

  private static boolean isPlain(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c < 0x20 || c >= 0x7f || c == '"' || c == '\\') {
        return false;
      }
    }
    return true;
  }

  private static void appendString(StringBuilder text, String value) {
    text.append('"');
    if (isPlain(value)) {
      text.append(value).append('"');
      return;
    }
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '"' -> text.append("\\\"");
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n");
        case '\r' -> text.append("\\r");
        case '\t' -> text.append("\\t");
        default -> {
          if (c < 0x20 || (c >= 0x7f && isHidden(value, i))) {
            text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
          } else {
            text.append(c);
          }
        }
      }
    }
    text.append('"');
  }
}
