package io.cadastre.core.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads one JSON value with Jackson. An object becomes a Map in the order of the text, an array a
 * List, an integer that fits into 64 bits a Long, and any other number a Double. Thread-safe.
 *
 * <p>The input is untrusted: HTTP bodies, queue messages and backup manifests. Besides everything
 * that RFC 8259 forbids, the parser refuses duplicate members, unpaired surrogates, a byte order
 * mark, and more than 64 levels of nesting.
 */
public final class JsonReader {
  private static final int MAX_DEPTH = 64;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          // The shared table of names would keep untrusted input in memory.
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  /** The end of a message, where Jackson names its own settings. Users cannot change them. */
  private static final Pattern SETTINGS_HINT =
      Pattern.compile(" \\([^()]*(\\[Source|Feature).*|: enable `.*|, from `[^`]*`");

  private JsonReader() {}

  /**
   * Parses a text that consists of exactly one value.
   *
   * @throws IllegalArgumentException with the position and the cause of the error
   */
  public static Object read(String text) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      return document(parser);
    }
  }

  private static Object document(JsonParser parser) {
    try {
      parser.nextToken();
      Object value = value(parser);
      if (parser.nextToken() != null) {
        throw new StreamReadException(parser, "Expected the end", parser.currentTokenLocation());
      }
      return value;
    } catch (JacksonException e) {
      // The exception for an exceeded limit has no location.
      long offset =
          Objects.requireNonNullElse(e.getLocation(), parser.currentLocation()).getCharOffset();
      String cause = SETTINGS_HINT.matcher(e.getOriginalMessage()).replaceFirst("");
      throw new IllegalArgumentException(
          "invalid JSON at character " + (offset + 1) + ": " + cause, e);
    }
  }

  private static Object value(JsonParser parser) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> string(parser);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser);
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      case VALUE_NULL -> null;
      case null, default -> throw new StreamReadException(parser, "Expected a value");
    };
  }

  /** Jackson accepts half of a surrogate pair in a value, which UTF-8 would store as "?". */
  private static String string(JsonParser parser) {
    String text = parser.getString();
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new StreamReadException(
          parser, "A string has an unpaired surrogate", parser.currentTokenLocation());
    }
    return text;
  }

  private static Object number(JsonParser parser) {
    return switch (parser.getNumberType()) {
      case INT, LONG -> parser.getLongValue();
      default -> parser.getDoubleValue();
    };
  }

  private static Map<String, Object> object(JsonParser parser) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (String name; (name = parser.nextName()) != null; ) {
      parser.nextToken();
      members.put(name, value(parser));
    }
    return members;
  }

  private static List<Object> array(JsonParser parser) {
    List<Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(parser));
    }
    return elements;
  }
}
