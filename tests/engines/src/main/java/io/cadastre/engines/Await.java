package io.cadastre.engines;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Polls a condition. The timeout only detects a hang. */
final class Await {
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private Await() {}

  static void until(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new TimeoutException("Gave up waiting until " + what);
      }
      Thread.sleep(200);
    }
  }
}
