package io.cadastre.core.json;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A JSON object under construction, its members in the order they were put. Values: null, Boolean,
 * Number (finite), Json, Collection or Map of these; anything else is its text (a Path, too, which
 * is Iterable). {@link #toString} gives one line.
 */
public final class Json {
  /** How {@link #toIndented} writes the elements of an array. */
  public enum ArrayLayout {
    INLINE,
    ONE_PER_LINE
  }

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
    return new String(UtcText.of(millis), StandardCharsets.US_ASCII);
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
    return JsonWriter.compact(this);
  }

  /** In UTF-8, with a line feed at the end. */
  public byte[] toLine() {
    return (this + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** For people: each member on a line of its own, and no line feed at the end. */
  public String toIndented(ArrayLayout arrays) {
    return JsonWriter.indented(this, arrays);
  }

  Map<String, Object> members() {
    return members;
  }
}
