package io.cadastre.ufs.spi;

import io.cadastre.core.thread.Threads;
import java.util.concurrent.ThreadFactory;

/**
 * Creates threads for stores. They are daemon threads, because a store request may hang forever and
 * must not keep the process running. An uncaught exception is logged.
 */
public final class DaemonThreads {
  private DaemonThreads() {}

  /** Returns a thread-safe factory of threads that all have this name. */
  public static ThreadFactory named(String name) {
    return Threads.named(name);
  }
}
