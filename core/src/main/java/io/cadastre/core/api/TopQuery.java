package io.cadastre.core.api;

import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.error.MetadataException;
import java.util.Locale;

/** The defaults and bounds of a {@link TopRequest}, for the command line and both protocols. */
public final class TopQuery {
  public static final int DEFAULT_LIMIT = 10;
  public static final int MAX_LIMIT = 100;
  public static final int DEFAULT_DEPTH = 3;
  public static final int MAX_DEPTH = 5;

  private TopQuery() {}

  /**
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static int limit(long rows, String field) {
    if (rows < 1 || rows > MAX_LIMIT) {
      throw MetadataException.invalid(field, "expected 1 to " + MAX_LIMIT + " rows, got " + rows);
    }
    return (int) rows;
  }

  /**
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static int depth(long components, String field) {
    if (components < 0 || components > MAX_DEPTH) {
      throw MetadataException.invalid(
          field,
          "expected 1 to "
              + MAX_DEPTH
              + " path components, or 0 for whole paths, got "
              + components);
    }
    return (int) components;
  }

  /**
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static TopRequest.Order order(String name, String field) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "rate" -> TopRequest.Order.RATE;
      case "time" -> TopRequest.Order.TIME;
      case "latency" -> TopRequest.Order.LATENCY;
      default ->
          throw MetadataException.invalid(
              field, "expected rate, time or latency, got '" + name + "'");
    };
  }
}
