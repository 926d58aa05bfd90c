package io.cadastre.core.config;

import java.util.Locale;

/** Selects the masters to which a client sends reads. All other calls go to the leader. */
public enum ReadFrom {
  /** Listings and counts go to any master, and single lookups to the leader, which is fastest. */
  AUTO,
  /** All reads go to the leader. */
  LEADER,
  /** All reads may go to any master. */
  ANY;

  /**
   * Reads the value of an option by the rules of the configuration.
   *
   * @param field the option, for the message
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT
   */
  public static ReadFrom read(String text, String field) {
    return WrittenText.read(ValueTypes.oneOf(ReadFrom.class), text, field, "", false);
  }

  /** Returns the name in lower case, as it is written in the configuration. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
