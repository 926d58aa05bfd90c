package io.cadastre.server.api.http.request;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The fields of a route, each with the setter that copies its value into the request of a call. A
 * setter is not called for a field that the client omitted.
 *
 * @param <B> the builder of the request
 */
public final class Inputs<B> {
  private final List<Field> fields = new ArrayList<>();
  private final List<BiConsumer<Arguments, B>> setters = new ArrayList<>();
  private final Supplier<B> builders;

  public Inputs(Supplier<B> builders) {
    this.builders = builders;
  }

  public Inputs<B> path(Field field, BiConsumer<B, String> setter) {
    return add(field, (arguments, name) -> Optional.of(arguments.path(name).toString()), setter);
  }

  public Inputs<B> text(String name, String description, BiConsumer<B, String> setter) {
    return add(
        Field.optional(name, Field.Type.TEXT, description), present(Arguments::text), setter);
  }

  public Inputs<B> flag(String name, String description, BiConsumer<B, Boolean> setter) {
    return add(
        Field.optional(name, Field.Type.FLAG, description), present(Arguments::flag), setter);
  }

  public Inputs<B> number(String name, String description, BiConsumer<B, Long> setter) {
    return add(Field.optional(name, Field.Type.NUMBER, description), Arguments::number, setter);
  }

  /** Adds a number that must not be negative. */
  public Inputs<B> count(String name, String description, BiConsumer<B, Long> setter) {
    return add(Field.optional(name, Field.Type.NUMBER, description), Arguments::count, setter);
  }

  public Inputs<B> mode(String name, String description, BiConsumer<B, Integer> setter) {
    return add(Field.optional(name, Field.Type.MODE, description), Arguments::mode, setter);
  }

  public Inputs<B> map(String name, String description, BiConsumer<B, Map<String, String>> setter) {
    return add(Field.optional(name, Field.Type.MAP, description), present(Arguments::map), setter);
  }

  public Inputs<B> list(String name, String description, BiConsumer<B, List<String>> setter) {
    return add(
        Field.optional(name, Field.Type.LIST, description), present(Arguments::list), setter);
  }

  /** Adds a field that the route reads itself, because it selects the kind of call. */
  public Inputs<B> selector(Field field) {
    fields.add(field);
    return this;
  }

  private static <V> BiFunction<Arguments, String, Optional<V>> present(
      BiFunction<Arguments, String, V> reader) {
    return reader.andThen(Optional::of);
  }

  private <V> Inputs<B> add(
      Field field, BiFunction<Arguments, String, Optional<V>> reader, BiConsumer<B, V> setter) {
    fields.add(field);
    setters.add((arguments, builder) -> {
      if (arguments.has(field.name())) {
        reader.apply(arguments, field.name()).ifPresent(value -> setter.accept(builder, value));
      }
    });
    return this;
  }

  public List<Field> fields() {
    return List.copyOf(fields);
  }

  /** Returns a new builder with the values of a request. */
  public B read(Arguments arguments) {
    B builder = builders.get();
    setters.forEach(setter -> setter.accept(arguments, builder));
    return builder;
  }
}
