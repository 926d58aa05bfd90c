package io.cadastre.core.json;

import java.io.OutputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.DefaultPrettyPrinter.Indenter;
import tools.jackson.core.util.DefaultPrettyPrinter.NopIndenter;
import tools.jackson.core.util.Separators;
import tools.jackson.core.util.Separators.Spacing;

/**
 * Writes the values of {@link Json} with Jackson. It is a class of its own, so that a command loads
 * Jackson only if it prints JSON. Thread-safe.
 */
public final class JsonWriter {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
          .rootValueSeparator("")
          .build();

  private JsonWriter() {}

  /** A generator of UTF-8. Closing it leaves the stream open. */
  public static JsonGenerator open(OutputStream to) {
    return FACTORY.createGenerator(ObjectWriteContext.empty(), to);
  }

  /** One line. */
  static String compact(Object value) {
    return text(value, ObjectWriteContext.empty());
  }

  static String indented(Object value, Json.ArrayLayout arrays) {
    Indenter lines = new DefaultIndenter("  ", "\n");
    boolean inline = arrays == Json.ArrayLayout.INLINE;
    Separators separators =
        new Separators()
            .withObjectNameValueSpacing(Spacing.AFTER)
            .withArrayElementSpacing(inline ? Spacing.AFTER : Spacing.NONE)
            .withArrayEmptySeparator("");
    return text(
        value,
        new ObjectWriteContext.Base() {
          @Override
          public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter(separators)
                .withObjectIndenter(lines)
                .withArrayIndenter(inline ? NopIndenter.instance() : lines);
          }
        });
  }

  private static String text(Object value, ObjectWriteContext layout) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(layout, text)) {
      write(out, value);
    }
    return HiddenCharacters.escapedInJson(text.toString());
  }

  /** Writes a value like {@link #compact}, to a generator from {@link #open}. */
  static JsonGenerator value(JsonGenerator out, Object value) {
    return switch (value) {
      case String text -> string(out, text.getBytes(StandardCharsets.UTF_8));
      case Number _, Boolean _ -> write(out, value);
      case null, default -> out.writeRawValue(compact(value));
    };
  }

  /** The same for a string in UTF-8. */
  static JsonGenerator string(JsonGenerator out, byte[] utf8) {
    for (byte unit : utf8) {
      // This includes all that is not ASCII, because bytes are signed.
      if (unit < ' ' || unit == '"' || unit == '\\' || unit == HiddenCharacters.DEL) {
        return out.writeRawValue(compact(new String(utf8, StandardCharsets.UTF_8)));
      }
    }
    return out.writeRawUTF8String(utf8, 0, utf8.length);
  }

  private static JsonGenerator write(JsonGenerator out, Object value) {
    return switch (value) {
      case null -> out.writeNull();
      case String text -> out.writeString(text);
      case Boolean flag -> out.writeBoolean(flag);
      case Long number -> out.writeNumber(number);
      case Number number when Double.isFinite(number.doubleValue()) ->
          out.writeNumber(number.toString());
      case Number number ->
          throw new IllegalArgumentException("JSON cannot represent the number " + number);
      case Json json -> write(out, json.members());
      case Map<?, ?> members -> {
        out.writeStartObject();
        members.forEach((name, member) -> write(out.writeName(String.valueOf(name)), member));
        yield out.writeEndObject();
      }
      case Collection<?> elements -> {
        out.writeStartArray();
        elements.forEach(element -> write(out, element));
        yield out.writeEndArray();
      }
      default -> out.writeString(value.toString());
    };
  }
}
