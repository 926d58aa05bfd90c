package io.cadastre.core.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Awaitility's defaults for the tests of all modules; JUnit finds this extension on the class path.
 */
public final class WaitDefaults implements BeforeAllCallback {
  private static final long MAX_POLL_MILLIS = 100;

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(Waits.TIMEOUT);
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval((polls, previous) -> pollInterval(polls));
  }

  /** Grows with the wait: a short wait ends promptly, and a long one uses little CPU time. */
  private static Duration pollInterval(int polls) {
    return Duration.ofMillis(Math.min(MAX_POLL_MILLIS, 2L * polls));
  }
}
