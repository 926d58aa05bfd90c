package io.cadastre.stores.commands;

import java.util.function.Supplier;

/** What happens at one of the master's requests to the store during a command. Thread-safe. */
final class Disturbance {
  enum Kind {
    NONE,
    REFUSED_REQUEST,
    LOST_RESPONSE,
    INTERRUPTION,
    OTHER_WRITER
  }

  private final Kind kind;
  private final int request;
  private final Runnable otherWriter;
  private final Thread command = Thread.currentThread();
  private int requests;
  private boolean ended;

  /**
   * @param request counted from 1
   */
  Disturbance(Kind kind, int request, Runnable otherWriter) {
    this.kind = kind;
    this.request = request;
    this.otherWriter = otherWriter;
  }

  static Disturbance none() {
    return new Disturbance(Kind.NONE, 0, () -> {});
  }

  /** Runs a request, or fails it with one of the given results. */
  <T> T apply(Supplier<T> store, Supplier<T> refusal, Supplier<T> loss) {
    return switch (next()) {
      case REFUSED_REQUEST -> refusal.get();
      case LOST_RESPONSE -> {
        T unused = store.get();
        yield loss.get();
      }
      default -> store.get();
    };
  }

  private synchronized Kind next() {
    if (ended || ++requests != request) {
      return Kind.NONE;
    }
    if (kind == Kind.INTERRUPTION) {
      command.interrupt();
      awaitEnd();
    } else if (kind == Kind.OTHER_WRITER) {
      otherWriter.run();
    }
    return kind;
  }

  /** Holds the request, so that the interruption hits the call that has caused it. */
  private synchronized void awaitEnd() {
    try {
      while (!ended) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Called on the command's thread when the command has ended. Returns what has happened. */
  synchronized Kind end() {
    ended = true;
    notifyAll();
    Thread.interrupted();
    return requests >= request ? kind : Kind.NONE;
  }

  @Override
  public String toString() {
    return kind + " at request " + request;
  }
}
