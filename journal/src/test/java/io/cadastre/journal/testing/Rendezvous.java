package io.cadastre.journal.testing;

import io.cadastre.core.testing.Waits;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Proves that calls are concurrent: the first ones wait for each other, and later ones pass. */
public final class Rendezvous {
  private final CountDownLatch missing;

  public Rendezvous(int calls) {
    missing = new CountDownLatch(calls);
  }

  public void arrive() {
    missing.countDown();
    try {
      if (!missing.await(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new AssertionError(missing.getCount() + " concurrent calls are missing");
      }
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  public boolean isComplete() {
    return missing.getCount() == 0;
  }
}
