package io.cadastre.ufs.local;

import io.cadastre.ufs.spi.UfsException;
import java.io.IOException;
import java.util.function.Supplier;

/** The cause of a failure whose reason was gone when {@link StoreTree} checked the path. */
final class ConcurrentChangeException extends IOException {
  /** A healthy disk never loses so many races in a row, so the last failure is the store's. */
  static final int MAX_ATTEMPTS = 100;

  private static final long serialVersionUID = 1L;

  ConcurrentChangeException(Throwable cause) {
    super("it changed concurrently", cause);
  }

  /** Runs a read, and repeats it while it fails with this cause. */
  static <T> T retrying(Supplier<T> read) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read.get();
      } catch (UfsException e) {
        if (attempt == MAX_ATTEMPTS || !(e.getCause() instanceof ConcurrentChangeException)) {
          throw e;
        }
      }
    }
  }
}
