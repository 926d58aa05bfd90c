package io.cadastre.core.repository;

import java.time.Instant;

/** A store's promise to keep a file's content until a date, even if a caller deletes the file. */
public record ObjectLock(Mode mode, Instant until) {
  /** The retention modes of S3. */
  public enum Mode {
    /** A user with a special permission can remove the lock. */
    GOVERNANCE,
    /** No user can remove the lock. */
    COMPLIANCE
  }

  /** The error message for a place that has no locks. */
  public static String unsupportedIn(String place) {
    return place + " cannot lock files; use an S3 bucket that has Object Lock enabled";
  }
}
