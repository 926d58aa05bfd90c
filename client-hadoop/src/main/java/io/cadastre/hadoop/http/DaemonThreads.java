package io.cadastre.hadoop.http;

import java.util.concurrent.ThreadFactory;

/** Creates threads that do not keep an engine's JVM running. */
public final class DaemonThreads implements ThreadFactory {
  private final String name;

  public DaemonThreads(String name) {
    this.name = name;
  }

  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}
