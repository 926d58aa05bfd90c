package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;

/**
 * The result of one check on one master, and the period for which it is known to have held. The
 * times are those of this process's monotonic clock.
 *
 * @param subject the path of a mount, or the kind of a port; otherwise empty
 * @param lastNanos can be before {@code sinceNanos}; the finding then proves nothing yet
 * @param cause why the check fails; empty if it passes, or if another master has reported it
 */
record Finding(
    FitnessCheck check,
    String subject,
    boolean failing,
    long sinceNanos,
    long lastNanos,
    String cause) {

  boolean isAbout(Finding other) {
    return check == other.check && subject.equals(other.subject);
  }

  boolean isOfMount() {
    return check == FitnessCheck.STORE || check == FitnessCheck.SLOW_STORE;
  }

  long spanNanos() {
    return lastNanos - sinceNanos;
  }

  /** This finding as if it had begun later, so that each waiting time grows by a factor. */
  Finding stretched(double factor) {
    return from(lastNanos - (long) (spanNanos() / factor));
  }

  Finding from(long nanos) {
    return new Finding(check, subject, failing, nanos, lastNanos, cause);
  }

  /** How long both findings have held at the same time; negative if they have not. */
  long overlapNanos(Finding other) {
    long since = sinceNanos - other.sinceNanos > 0 ? sinceNanos : other.sinceNanos;
    long last = lastNanos - other.lastNanos < 0 ? lastNanos : other.lastNanos;
    return last - since;
  }
}
