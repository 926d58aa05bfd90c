package io.cadastre.hadoop;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep an engine's JVM running. */
final class DaemonThreads implements ThreadFactory {
  private final String name;

  DaemonThreads(String name) {
    this.name = name;
  }

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
