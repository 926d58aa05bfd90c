package io.cadastre.core.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes a JSON object in a response, for the reference page and the OpenAPI document. If
 * commands print the object too, a {@link JsonMapping} declares it. {@code HttpApiTest} checks real
 * responses against it.
 *
 * @param included schemas whose properties this object also has
 */
public record Schema(String name, String description, List<Schema> included, List<Property> own) {
  /** Whether a response always has a property. */
  public enum Presence {
    ALWAYS,
    NULLABLE,
    OPTIONAL
  }

  /**
   * The type of a value.
   *
   * @param json the type in JSON Schema
   * @param element the type of an array's items, or of a map's values
   * @param object the schema of an object that is not a map
   */
  public record Type(String json, Optional<Type> element, Optional<Schema> object) {
    public static final Type STRING = scalar("string");
    public static final Type INTEGER = scalar("integer");
    public static final Type NUMBER = scalar("number");
    public static final Type BOOLEAN = scalar("boolean");
    public static final Type STRING_MAP = new Type("object", Optional.of(STRING), Optional.empty());

    private static Type scalar(String json) {
      return new Type(json, Optional.empty(), Optional.empty());
    }

    public static Type of(Schema object) {
      return new Type("object", Optional.empty(), Optional.of(object));
    }

    public Type array() {
      return new Type("array", Optional.of(this), Optional.empty());
    }

    /** The schema of the objects in this value, if it has any. */
    Optional<Schema> nested() {
      return object.or(() -> element.flatMap(Type::nested));
    }
  }

  /** One member of the object. */
  public record Property(String name, Type type, Presence presence, String description) {}

  public static Schema object(String name, String description) {
    return new Schema(name, description, List.of(), List.of());
  }

  public Schema including(Schema other) {
    return new Schema(name, description, append(included, other), own);
  }

  public Schema has(String property, Type type, String text) {
    return with(new Property(property, type, Presence.ALWAYS, text));
  }

  public Schema nullable(String property, Type type, String text) {
    return with(new Property(property, type, Presence.NULLABLE, text));
  }

  public Schema optional(String property, Type type, String text) {
    return with(new Property(property, type, Presence.OPTIONAL, text));
  }

  /** The two properties that {@code Json.time} writes. */
  public Schema time(String property, String text) {
    return time(property, Presence.NULLABLE, text);
  }

  public Schema time(String property, Presence presence, String text) {
    return with(new Property(property + "Millis", Type.INTEGER, presence, text))
        .with(new Property(property, Type.STRING, presence, "The same time in ISO-8601."));
  }

  /** Its own properties and the included ones. */
  public List<Property> properties() {
    return Stream.concat(own.stream(), included.stream().flatMap(it -> it.properties().stream()))
        .toList();
  }

  /** The schemas that this one includes or contains, directly or not. */
  public Stream<Schema> referenced() {
    return Stream.concat(included.stream(), own.stream().flatMap(it -> it.type().nested().stream()))
        .flatMap(other -> Stream.concat(Stream.of(other), other.referenced()));
  }

  Schema with(Property property) {
    return new Schema(name, description, included, append(own, property));
  }

  private static <T> List<T> append(List<T> list, T item) {
    List<T> longer = new ArrayList<>(list);
    longer.add(item);
    return List.copyOf(longer);
  }
}
