package io.cadastre.core.time;

/** The clocks that a component reads. Implementations are thread-safe and never block. */
public interface TimeSource {
  /** UTC milliseconds since 1970. May jump in either direction when the clock is set. */
  long wallMillis();

  /**
   * Nanoseconds since an arbitrary origin; never goes backwards. Only differences are meaningful.
   * Compare values by subtraction ({@code a - b > 0}), because they may overflow.
   */
  long nanoTime();

  /** The machine's clocks. */
  static TimeSource system() {
    return SystemTimeSource.INSTANCE;
  }
}
