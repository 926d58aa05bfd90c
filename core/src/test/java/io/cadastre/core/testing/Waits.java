package io.cadastre.core.testing;

import java.time.Duration;

/**
 * The one timeout for all waits of tests. It only ends a test that has failed, so it is long enough
 * for an overloaded machine. Awaitility has it by default; see {@link WaitDefaults}.
 */
public final class Waits {
  public static final long TIMEOUT_SECONDS = Long.getLong("cadastre.test.wait.seconds", 180);
  public static final Duration TIMEOUT = Duration.ofSeconds(TIMEOUT_SECONDS);

  private Waits() {}
}
