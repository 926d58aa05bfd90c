package io.cadastre.ufs.spi;

import java.util.Optional;

/** The result of looking up a path in a store: present, absent or unknown. */
public sealed interface StoreLookup {

  /**
   * The store has the entry.
   *
   * @param hidesFile whether it is a directory, and the store also has a file of its name
   */
  record Present(UfsStatus status, boolean hidesFile) implements StoreLookup {
    public Present(UfsStatus status) {
      this(status, false);
    }
  }

  /** The store is reachable, its root is in place, and it has nothing at the path. */
  record Absent() implements StoreLookup {}

  /**
   * The result is unknown. It must never be treated as absent.
   *
   * @param reason for the user: what happened, and what to do if anything can be done
   * @param cause the store's failure; see its kind and {@link UfsException#retryable()}
   */
  record Unknown(String reason, UfsException cause) implements StoreLookup {}

  /** The one value of {@link Absent}. */
  Absent ABSENT = new Absent();

  static StoreLookup present(UfsStatus status) {
    return new Present(status);
  }

  static StoreLookup unknown(UfsException cause) {
    return new Unknown(cause.getMessage(), cause);
  }

  /**
   * Returns the entry, or empty if it is absent.
   *
   * @throws UfsException if the result is unknown; never of kind UNKNOWN, because a lookup changes
   *     nothing
   */
  default Optional<UfsStatus> orThrow() {
    if (this instanceof Unknown unknown) {
      throw unknown.cause().beforeChange();
    }
    return this instanceof Present present ? Optional.of(present.status()) : Optional.empty();
  }
}
