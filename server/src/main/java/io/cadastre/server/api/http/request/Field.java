package io.cadastre.server.api.http.request;

import java.util.List;
import java.util.Locale;

/**
 * An input of a route: a query parameter, or a member of the JSON body.
 *
 * @param description a sentence for the reference page
 * @param aliases other accepted names, which include those of releases
 */
public record Field(
    String name, Type type, boolean required, String description, List<String> aliases) {
  public static final Field PATH = required("path", Type.PATH, "The absolute path.");
  public static final Field RECURSIVE =
      optional("recursive", Type.FLAG, "Includes the whole subtree.");

  /** How a value is written. */
  public enum Type {
    /** A path of the namespace. */
    PATH("string"),
    TEXT("string"),
    /** `500ms`, `10s`, `5m`. */
    DURATION("string"),
    /** Octal digits. */
    MODE("string"),
    NUMBER("integer"),
    /** In a query the name alone means true. */
    FLAG("boolean"),
    /** An object whose values are strings. */
    MAP("object"),
    /** An array of strings. */
    LIST("array");

    private final String schema;

    Type(String schema) {
      this.schema = schema;
    }

    /** What JSON Schema calls it. */
    public String schema() {
      return schema;
    }

    /** What the reference page calls it. */
    public String word() {
      return switch (this) {
        case PATH, DURATION, MODE -> name().toLowerCase(Locale.ROOT);
        case MAP -> "map of string";
        case LIST -> "array of string";
        default -> schema;
      };
    }
  }

  public static Field required(String name, Type type, String description) {
    return new Field(name, type, true, description, List.of());
  }

  public static Field optional(String name, Type type, String description) {
    return new Field(name, type, false, description, List.of());
  }

  public Field alsoNamed(String... names) {
    return new Field(name, type, required, description, List.of(names));
  }
}
