package io.cadastre.hadoop.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Just the JSON that masters send and take: an object is a Map, an array a List, a whole number a
 * Long.
 */
public final class Json {
  private final String text;
  private int next;

  private Json(String text) {
    this.text = text;
  }

  /**
   * The object that a text is.
   *
   * @throws IOException if it is none, as when its end is missing
   */
  @SuppressWarnings("unchecked")
  public static Map<String, Object> read(String text) throws IOException {
    try {
      Json json = new Json(text);
      Object value = json.value();
      if (value instanceof Map && json.peek() == 0) {
        return (Map<String, Object>) value;
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      // Said below.
    }
    throw new IOException(
        "Expected a JSON object, got: " + text.substring(0, Math.min(200, text.length())));
  }

  /** The next character that is no blank; 0 at the end. */
  private char peek() {
    while (next < text.length() && text.charAt(next) <= ' ') {
      next++;
    }
    return next < text.length() ? text.charAt(next) : 0;
  }

  private Object value() {
    char first = peek();
    if (first == '"') {
      return string();
    } else if (first == '{') {
      Map<String, Object> members = new LinkedHashMap<>();
      while (goesOn('}', members.isEmpty())) {
        peek();
        String name = string();
        expect(':');
        members.put(name, value());
      }
      return members;
    } else if (first == '[') {
      List<Object> elements = new ArrayList<>();
      while (goesOn(']', elements.isEmpty())) {
        elements.add(value());
      }
      return elements;
    }
    int start = next;
    while (next < text.length() && ",:]} \t\r\n".indexOf(text.charAt(next)) < 0) {
      next++;
    }
    return word(text.substring(start, next));
  }

  private static Object word(String word) {
    switch (word) {
      case "null":
        return null;
      case "true":
        return true;
      case "false":
        return false;
      default:
        if (word.indexOf('.') < 0 && word.indexOf('e') < 0 && word.indexOf('E') < 0) {
          return Long.valueOf(word);
        }
        return Double.valueOf(word);
    }
  }

  /** Passes the bracket or comma before an element, or the closing bracket. */
  private boolean goesOn(char close, boolean first) {
    if (first) {
      next++;
    }
    if (peek() == close) {
      next++;
      return false;
    }
    if (!first) {
      expect(',');
    }
    return true;
  }

  private void expect(char character) {
    if (peek() != character) {
      throw new IllegalArgumentException();
    }
    next++;
  }

  private String string() {
    expect('"');
    int end = next;
    while (text.charAt(end) != '"' && text.charAt(end) != '\\') {
      end++;
    }
    String plain = text.substring(next, end);
    next = end;
    if (text.charAt(end) == '"') {
      next++;
      return plain;
    }
    StringBuilder string = new StringBuilder(plain);
    for (char c = text.charAt(next++); c != '"'; c = text.charAt(next++)) {
      string.append(c == '\\' ? escaped() : c);
    }
    return string.toString();
  }

  private char escaped() {
    char c = text.charAt(next++);
    int known = "nrtbf".indexOf(c);
    if (known >= 0) {
      return "\n\r\t\b\f".charAt(known);
    } else if (c == 'u') {
      next += 4;
      return (char) Integer.parseInt(text.substring(next - 4, next), 16);
    }
    return c;
  }

  /**
   * An object whose values are texts, numbers, booleans and objects; those that are null are left
   * out.
   */
  static String write(Map<?, ?> members) {
    StringBuilder json = new StringBuilder("{");
    for (Map.Entry<?, ?> member : members.entrySet()) {
      if (member.getValue() != null) {
        json.append(json.length() == 1 ? "" : ",");
        quote(json, (String) member.getKey());
        json.append(':');
        if (member.getValue() instanceof String) {
          quote(json, (String) member.getValue());
        } else if (member.getValue() instanceof Map) {
          json.append(write((Map<?, ?>) member.getValue()));
        } else if (member.getValue() instanceof List) {
          writeTexts(json, (List<?>) member.getValue());
        } else {
          json.append(member.getValue());
        }
      }
    }
    return json.append('}').toString();
  }

  private static void writeTexts(StringBuilder json, List<?> texts) {
    json.append('[');
    for (int i = 0; i < texts.size(); i++) {
      quote(json.append(i == 0 ? "" : ","), (String) texts.get(i));
    }
    json.append(']');
  }

  private static void quote(StringBuilder json, String text) {
    json.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ') {
        json.append(String.format("\\u%04x", (int) c));
      } else {
        json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    json.append('"');
  }
}
