package io.cadastre.hadoop.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts JSON with Jackson: an object is a Map, an array a List, and a whole number a Long. */
public final class Json {
  private static final JsonFactory JACKSON = new JsonFactory();
  private static final int MAX_QUOTED_CHARACTERS = 200;

  private Json() {}

  /**
   * Parses an object.
   *
   * @throws IOException if the text is anything else, as when its end is missing
   */
  public static Map<String, Object> read(String text) throws IOException {
    JsonProcessingException cause = null;
    try (JsonParser parser = JACKSON.createParser(text)) {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        Map<String, Object> members = readObject(parser);
        if (parser.nextToken() == null) {
          return members;
        }
      }
    } catch (JsonProcessingException e) {
      cause = e;
    }
    String start = text.substring(0, Math.min(MAX_QUOTED_CHARACTERS, text.length()));
    throw new IOException("Expected a JSON object, got: " + start, cause);
  }

  private static Map<String, Object> readObject(JsonParser parser) throws IOException {
    Map<String, Object> members = new LinkedHashMap<>();
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      parser.nextToken();
      members.put(name, readValue(parser));
    }
    return members;
  }

  private static Object readValue(JsonParser parser) throws IOException {
    switch (parser.currentToken()) {
      case START_OBJECT:
        return readObject(parser);
      case START_ARRAY:
        List<Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(readValue(parser));
        }
        return elements;
      case VALUE_STRING:
        return parser.getText();
      case VALUE_NUMBER_INT:
        return parser.getLongValue();
      case VALUE_NUMBER_FLOAT:
        return parser.getDoubleValue();
      case VALUE_NULL:
        return null;
      default:
        return parser.getBooleanValue();
    }
  }

  /** Formats an object, without the members that are null. */
  static String write(Map<String, ?> members) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = JACKSON.createGenerator(text)) {
      writeValue(generator, members);
    }
    return text.toString();
  }

  private static void writeValue(JsonGenerator generator, Object value) throws IOException {
    if (value instanceof Map) {
      generator.writeStartObject();
      for (Map.Entry<?, ?> member : ((Map<?, ?>) value).entrySet()) {
        if (member.getValue() != null) {
          generator.writeFieldName((String) member.getKey());
          writeValue(generator, member.getValue());
        }
      }
      generator.writeEndObject();
    } else if (value instanceof List) {
      generator.writeStartArray();
      for (Object element : (List<?>) value) {
        writeValue(generator, element);
      }
      generator.writeEndArray();
    } else {
      generator.writeObject(value);
    }
  }
}
