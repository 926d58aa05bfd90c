package io.cadastre.ufs.spi;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Proves that a source has delivered every change that its store had finished at some time. Only a
 * source that reads the store's own ordered log can do that. Thread-safe.
 */
public interface EventBarrier {
  /**
   * Requests the position of the store's newest change.
   *
   * @throws UfsException as {@link StoreEvents#next}
   */
  long newest();

  /**
   * Completes with true once all changes up to a position are {@linkplain StoreEvents#taken taken},
   * and with false if that takes longer than the timeout. No I/O.
   */
  CompletableFuture<Boolean> reach(long position, Duration timeout);

  /**
   * The paths at or below a {@link StorePlace#path} that can change without an event, such as files
   * that are open for writing. Valid after {@link #reach}. No I/O.
   *
   * @return empty if they are unknown, or more than the maximum
   */
  Optional<List<String>> unreported(String path, int max);
}
