package io.cadastre.core.config;

import java.util.Locale;

/** What a master checks to find out whether it is fit to lead. */
public enum FitnessCheck {
  /** The volume of the storage directory completes writes. */
  VOLUME,
  /** That volume completes them quickly. */
  SLOW_VOLUME,
  /** That volume has enough free space. */
  DISK_SPACE,
  /** The applier makes progress. */
  APPLIER,
  /** The threads that run calls make progress. */
  WORKERS,
  /** The leader's entries are committed. */
  COMMITS,
  /** The process can open a file. */
  DESCRIPTORS,
  /** The audit log can be written. */
  AUDIT,
  /** The other voters reach the client port and the HTTP port. */
  PORTS,
  /** The root of each mount is readable, and is the one that was mounted. */
  STORE,
  /** That read is quick. */
  SLOW_STORE,
  /** The wall clock agrees with those of a majority. */
  CLOCK;

  /** The name in settings, metrics and messages between masters. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
