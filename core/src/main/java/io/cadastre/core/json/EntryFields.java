package io.cadastre.core.json;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A selection of the fields of a listing's entries. It always includes {@code path}. Immutable. */
public final class EntryFields {
  /** The names of all fields, in the order of a line. */
  public static final List<String> NAMES =
      Stream.concat(Stream.of("path"), Arrays.stream(EntryField.values()).map(EntryField::jsonName))
          .toList();

  private static final Map<String, EntryField> BY_NAME =
      Arrays.stream(EntryField.values())
          .collect(Collectors.toMap(EntryField::jsonName, field -> field));

  public static final EntryFields ALL = of(NAMES);

  /** One bit for each {@link EntryField}. */
  private final long selected;

  private EntryFields(long selected) {
    this.selected = selected;
  }

  /** Ignores names that are not in {@link #NAMES}. */
  public static EntryFields of(Collection<String> names) {
    long selected = 0;
    for (EntryField field : EntryField.values()) {
      if (names.contains(field.jsonName())) {
        selected |= 1L << field.ordinal();
      }
    }
    return new EntryFields(selected);
  }

  /** Whether a field other than the path is selected. */
  public boolean has(String name) {
    return has(BY_NAME.get(name));
  }

  boolean has(EntryField field) {
    return (selected & 1L << field.ordinal()) != 0;
  }

  /** A short text that identifies the selection; empty if it has all fields. */
  public String key() {
    return selected == ALL.selected ? "" : Long.toHexString(selected);
  }
}
