package io.cadastre.server.state.admission;

/** One request to an {@link Admission}: queued, holding slots, or finished. Thread-safe. */
public final class Permit implements AutoCloseable {
  private final Admission admission;
  final User user;
  final Admission.Listener listener;

  // Guarded by the admission's lock.
  int count;
  boolean queued;
  long queuedNanos;
  long deadlineNanos;

  /** Where its slots come from; null unless it holds some. */
  Shares source;

  Permit(Admission admission, User user, int count, Admission.Listener listener) {
    this.admission = admission;
    this.user = user;
    this.count = count;
    this.listener = listener;
  }

  public User user() {
    return user;
  }

  /** Returns some of the slots. */
  public void release(int slots) {
    admission.release(this, slots);
  }

  /**
   * Withdraws the request if it is still queued.
   *
   * @return true if it was; its listener is then never called
   */
  public boolean cancel() {
    return admission.cancel(this);
  }

  /** Withdraws the request, or returns all slots that it still holds. Idempotent. */
  @Override
  public void close() {
    admission.close(this);
  }
}
