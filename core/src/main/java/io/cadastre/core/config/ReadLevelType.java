package io.cadastre.core.config;

import io.cadastre.core.config.MetadataReadLevel.Kind;
import java.util.Locale;

/**
 * A {@link MetadataReadLevel}: {@code linearizable}, {@code session}, {@code bounded=2s}, {@code
 * local}.
 */
public final class ReadLevelType implements ValueType<MetadataReadLevel> {
  private static final ReadLevelType TYPE = new ReadLevelType();
  private static final DurationType BOUND = DurationType.between("1ms", "1h");

  /**
   * Reads the value of an option by the rules of the configuration.
   *
   * @param field the option, for the message
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT
   */
  public static MetadataReadLevel read(String text, String field) {
    return WrittenText.read(TYPE, text, field, "", false);
  }

  @Override
  public MetadataReadLevel parse(String text) {
    String[] parts = text.toLowerCase(Locale.ROOT).split("=", 2);
    String level = TypedText.stripped(parts[0]);
    if (parts.length == 2 && level.equals("bounded")) {
      return new MetadataReadLevel(Kind.BOUNDED, BOUND.parse(TypedText.stripped(parts[1])));
    }
    if (parts.length == 2) {
      throw new IllegalArgumentException("only bounded takes a duration");
    }
    return switch (level) {
      case "linearizable" -> MetadataReadLevel.of(Kind.LINEARIZABLE);
      case "session" -> MetadataReadLevel.of(Kind.SESSION);
      case "local" -> MetadataReadLevel.of(Kind.LOCAL);
      case "bounded" -> throw new IllegalArgumentException("bounded needs a maximum staleness");
      default -> throw new IllegalArgumentException();
    };
  }

  @Override
  public String expected() {
    return "linearizable, session, bounded=2s (or another duration from "
        + BOUND.range()
        + ") or local";
  }

  @Override
  public String unit() {
    return "level";
  }

  @Override
  public String range() {
    return "linearizable, session, bounded=" + BOUND.range() + ", local";
  }
}
