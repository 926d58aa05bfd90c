package io.cadastre.core.json;

import io.cadastre.core.json.Schema.Presence;
import io.cadastre.core.json.Schema.Type;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Declares the fields of a JSON object once, and derives from them both its {@link Schema} and the
 * JSON of a protobuf message. Thread-safe once its declaration is complete.
 *
 * <p>A field {@code size} has the value of the message's {@code getSize} or {@code getSizeList},
 * unless {@link #from} follows it. A nullable or optional field is unset by protobuf's rules: if
 * {@code hasSize} is false or, without such a method, if the value is 0 or an empty string. The
 * getters are found by reflection, because loading protobuf's descriptors would delay a command.
 */
final class JsonMapping<T> {
  /**
   * @param writer puts the value, or null if it is unset
   */
  private record Field<T>(
      Presence presence, Function<T, ?> source, BiConsumer<Json, Object> writer) {}

  private final Class<T> type;
  private final Map<String, Method> getters = new HashMap<>();
  private final List<Field<T>> fields = new ArrayList<>();
  private Schema schema;

  private JsonMapping(Class<T> type, Schema schema) {
    this.type = type;
    this.schema = schema;
    for (Method method : type.getDeclaredMethods()) {
      if (method.getParameterCount() == 0) {
        getters.put(method.getName(), method);
      }
    }
  }

  static <T> JsonMapping<T> of(Class<T> type, String name, String description) {
    return new JsonMapping<>(type, Schema.object(name, description));
  }

  /** Fields that become {@link #inline part of} another object. */
  static <T> JsonMapping<T> part(Class<T> type) {
    return of(type, "", "");
  }

  JsonMapping<T> has(String name, Type json, String text) {
    return add(name, json, Presence.ALWAYS, text, value -> value);
  }

  JsonMapping<T> has(String name, JsonMapping<?> object, String text) {
    return add(name, Type.of(object.schema), Presence.ALWAYS, text, object::nested);
  }

  JsonMapping<T> nullable(String name, Type json, String text) {
    return add(name, json, Presence.NULLABLE, text, value -> value);
  }

  JsonMapping<T> optional(String name, Type json, String text) {
    return add(name, json, Presence.OPTIONAL, text, value -> value);
  }

  JsonMapping<T> optional(String name, JsonMapping<?> object, String text) {
    return add(name, Type.of(object.schema), Presence.OPTIONAL, text, object::nested);
  }

  JsonMapping<T> array(String name, JsonMapping<?> element, String text) {
    return add(
        name,
        Type.of(element.schema).array(),
        Presence.ALWAYS,
        text,
        list -> ((List<?>) list).stream().map(element::nested).toList());
  }

  /** The two fields of {@link Json#time}, from the getter of the first. */
  JsonMapping<T> time(String name, String text) {
    return time(name, Presence.NULLABLE, text);
  }

  JsonMapping<T> time(String name, Presence presence, String text) {
    schema = schema.time(name, presence, text);
    fields.add(
        new Field<>(
            presence,
            getter(name + "Millis", presence),
            (json, millis) -> json.moment(name, (Long) millis)));
    return this;
  }

  /** Adds all fields of a part, with the values of another message. */
  <P> JsonMapping<T> inline(JsonMapping<P> part, Function<T, P> message) {
    for (Schema.Property property : part.schema.own()) {
      schema = schema.with(property);
    }
    for (Field<P> field : part.fields) {
      fields.add(new Field<>(field.presence, message.andThen(field.source), field.writer));
    }
    return this;
  }

  /** Gives the value of the preceding field. An {@link Optional} decides whether it is set. */
  JsonMapping<T> from(Function<T, ?> source) {
    Field<T> last = fields.removeLast();
    fields.add(new Field<>(last.presence, source, last.writer));
    return this;
  }

  /** A result for {@link #from}. */
  static Optional<?> setIf(boolean set, Object value) {
    return set ? Optional.of(value) : Optional.empty();
  }

  Schema schema() {
    return schema;
  }

  Json toJson(T message) {
    return addTo(Json.object(), message);
  }

  Json addTo(Json json, T message) {
    for (Field<T> field : fields) {
      Object value =
          switch (field.source.apply(message)) {
            case Optional<?> explicit -> explicit.orElse(null);
            case Object plain -> field.presence != Presence.ALWAYS && isUnset(plain) ? null : plain;
          };
      if (value != null || field.presence != Presence.OPTIONAL) {
        field.writer.accept(json, value);
      }
    }
    return json;
  }

  private static boolean isUnset(Object value) {
    return value instanceof Number number ? number.doubleValue() == 0 : value.equals("");
  }

  private Json nested(Object message) {
    return toJson(type.cast(message));
  }

  private JsonMapping<T> add(
      String name, Type json, Presence presence, String text, Function<Object, ?> convert) {
    schema = schema.with(new Schema.Property(name, json, presence, text));
    fields.add(
        new Field<>(
            presence, getter(name, presence), (out, value) -> out.put(name, convert.apply(value))));
    return this;
  }

  private Function<T, ?> getter(String field, Presence presence) {
    String name = Character.toUpperCase(field.charAt(0)) + field.substring(1);
    Method get = getters.getOrDefault("get" + name, getters.get("get" + name + "List"));
    Method has = presence == Presence.ALWAYS ? null : getters.get("has" + name);
    return message -> {
      if (get == null) {
        throw new IllegalStateException(type + " has no getter for " + field + "; use `from`");
      }
      try {
        Object value = get.invoke(message);
        return has == null ? value : setIf((Boolean) has.invoke(message), value);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("Cannot call " + get, e);
      }
    };
  }
}
