package io.cadastre.hadoop.http;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tells a slow call from a master that is frozen, unreachable, or behind the leader: such a master
 * also fails a linearizable read that needs no store. Thread-safe; threads that wait for the same
 * master share one check.
 */
final class HealthCheck {
  static final String REQUEST = "/v1/status?path=/&syncInterval=-1&loadType=NEVER&timeout=3s";

  /** How long a request waits for its response before each check. */
  static final int SILENCE_MILLIS = 3_000;

  private static final int TIMEOUT_MILLIS = 5_000;
  private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Endpoint master;

  // Guarded by this.
  private long validUntilNanos = System.nanoTime();
  private boolean passed;

  HealthCheck(Endpoint master) {
    this.master = master;
  }

  /** The error of a request that has stopped waiting because of a failed check. */
  static SocketTimeoutException failure() {
    return new SocketTimeoutException("no response, and the master fails a health check");
  }

  /**
   * Whether the master works. One that refuses the check because it is busy does.
   *
   * @param identity the headers that authenticate the caller
   */
  synchronized boolean passes(Map<String, String> identity) {
    if (System.nanoTime() - validUntilNanos >= 0) {
      try (Response response = master.send(new Request(REQUEST, identity, null), TIMEOUT_MILLIS)) {
        String unused = response.text();
        passed = response.status() < Response.FIRST_SERVER_ERROR;
      } catch (IOException e) {
        passed = false;
      }
      validUntilNanos = System.nanoTime() + VALID_NANOS;
    }
    return passed;
  }
}
