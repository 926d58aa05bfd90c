package io.cadastre.core.api;

import java.time.Duration;

/** The limits of the calls on the keys of an object store, which clients and masters share. */
public final class KeyLimits {
  /** The keys of one page or one write lease, as in S3's ListObjects and DeleteObjects. */
  public static final int MAX_KEYS = 1_000;

  /** The length of a key in UTF-8, as in S3. */
  public static final int MAX_KEY_BYTES = 1_024;

  /** How long a write lease lasts without a renewal. */
  public static final Duration LEASE_TTL = Duration.ofSeconds(60);

  private KeyLimits() {}
}
