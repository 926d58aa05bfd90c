package io.cadastre.ufs.spi;

import java.util.Locale;

/** Why a request is sent to a store. */
public enum RequestCause {
  /** A read that found its path due, or the read-ahead for such reads. */
  READ,
  /**
   * A client checks an object before it reads or copies it. The only cause whose requests no master
   * sends.
   */
  OPEN,
  /** A change through the cluster, with the lookups before it. */
  CHANGE,
  /** The background sync of paths that an event, a peer cluster or a user has reported. */
  EVENT,
  /** A scheduled sync. */
  SCHEDULE,
  /** The periodic comparison that finds lost events. */
  AUDIT,
  /** A load, a comparison or a check that a user has started. */
  COMMAND,
  /** A master's check that it can read the root of a mount. */
  PROBE;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The name in metrics and responses. */
  public String label() {
    return label;
  }
}
