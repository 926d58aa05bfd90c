package io.cadastre.journal.raft;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes the thread of a log appender. It differs from the signal of Ratis 3.3.0 in two ways:
 *
 * <ul>
 *   <li>A signal is kept until the next wait. Ratis drops one that arrives after the appender has
 *       looked for entries and before it waits, so that the entry waits for the next heartbeat.
 *   <li>An appender that has nothing to send is not woken. Ratis signals all appenders after every
 *       reply and every commit.
 * </ul>
 *
 * <p>One thread waits; any thread signals.
 */
final class AppenderSignal extends AwaitForSignal {
  private final Semaphore signals = new Semaphore(0);
  private final BooleanSupplier nothingToSend;

  AppenderSignal(Object name, BooleanSupplier nothingToSend) {
    super(name);
    this.nothingToSend = nothingToSend;
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
    signals.drainPermits();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    boolean signaled = signals.tryAcquire(time, unit);
    signals.drainPermits();
    return signaled;
  }

  @Override
  public void signal() {
    if (signals.availablePermits() == 0 && !nothingToSend.getAsBoolean()) {
      signals.release();
    }
  }
}
