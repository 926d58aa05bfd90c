package io.cadastre.client;

import io.cadastre.core.api.proto.ReadOnlyStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.Backoff;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The read-only switch of a cluster. While it is on, changes fail with READ_ONLY; reads and syncs
 * continue. Only a superuser may change it. Methods block; thread-safe.
 */
public final class ReadOnlyControl {
  private static final Backoff POLLING = Backoff.ofMillis(5, 500);

  private final MetadataClient client;
  private final Duration timeout;

  /**
   * The result of a change of the switch.
   *
   * @param changed false if the switch was in that position already
   */
  public record Switched(boolean changed, ReadOnlyStatus status) {}

  ReadOnlyControl(MetadataClient client, Duration timeout) {
    this.client = client;
    this.timeout = timeout;
  }

  public ReadOnlyStatus status() {
    return call(Operation.getReadOnly());
  }

  /**
   * Turns the switch on, and waits for the changes that began earlier. After it returns, no change
   * commits until the switch is turned off.
   *
   * @param reason shown to callers whose changes are refused; may be empty
   * @param waiting receives each status in which changes are still finishing
   * @throws MetadataException PARTIAL if changes are still finishing at the timeout, and the switch
   *     stays on; CANCELLED if the switch is turned off during the wait
   */
  public Switched turnOn(String reason, Consumer<ReadOnlyStatus> waiting) {
    long start = System.nanoTime();
    boolean changed = call(Operation.setReadOnly(true, reason)).getChanged();
    for (int polls = 0; ; polls++) {
      ReadOnlyStatus status = status();
      if (!status.getOn()) {
        throw new MetadataException(
            ErrorCode.CANCELLED, "The read-only switch was turned off by " + status.getUser());
      }
      if (status.getFinishingChanges() == 0) {
        return new Switched(changed, status);
      }
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) >= 0) {
        throw new MetadataException(
                ErrorCode.PARTIAL,
                "The cluster refuses new changes, but earlier changes may still commit."
                    + " `cadastre report` lists those that wait for a store. To wait longer,"
                    + " turn the switch on again")
            .with("finishing", status.getFinishingChanges());
      }
      waiting.accept(status);
      LeaderStream.pause(POLLING.nanos(polls));
    }
  }

  /** Turns the switch off. Paused changes resume. */
  public Switched turnOff() {
    boolean changed = call(Operation.setReadOnly(false, "")).getChanged();
    return new Switched(changed, status());
  }

  private <T> T call(Operation<T> operation) {
    return client.call(operation).value();
  }
}
