package io.cadastre.core.file;

import io.cadastre.core.thread.Threads;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Undoes the steps of a command that does not finish. Unless {@link #keep} is called, the steps are
 * undone once, the newest first. Either {@link #close} does that, or a shutdown hook on Ctrl-C or
 * SIGTERM. The command may still be running while the hook runs. Used by the command's thread and
 * the hook's thread.
 */
public final class Unfinished implements AutoCloseable {
  private final Deque<Runnable> undo = new ArrayDeque<>();
  private final Thread hook = Threads.daemon("undo", this::undo);
  private boolean settled;

  /**
   * @throws InterruptedIOException if the process is already shutting down
   */
  public Unfinished() throws InterruptedIOException {
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException e) {
      throw interrupted();
    }
  }

  /**
   * Registers the action that undoes a step which has just begun.
   *
   * @throws InterruptedIOException if the earlier steps are already undone; this step is then
   *     undone too
   */
  public synchronized void add(Runnable step) throws InterruptedIOException {
    if (settled) {
      step.run();
      throw interrupted();
    }
    undo.push(step);
  }

  /**
   * Keeps all steps, so that they are never undone.
   *
   * @throws InterruptedIOException if they are already undone
   */
  public synchronized void keep() throws InterruptedIOException {
    if (settled) {
      throw interrupted();
    }
    settled = true;
  }

  private synchronized void undo() {
    if (!settled) {
      settled = true;
      undo.forEach(Runnable::run);
    }
  }

  @Override
  public void close() {
    undo();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is shutting down, and the hook has nothing left to undo.
    }
  }

  private static InterruptedIOException interrupted() {
    return new InterruptedIOException("interrupted");
  }
}
