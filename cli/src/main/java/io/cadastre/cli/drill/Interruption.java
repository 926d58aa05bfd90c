package io.cadastre.cli.drill;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.core.file.Unfinished;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * Turns Ctrl-C and SIGTERM into an interrupt of the command's thread, and delays the exit until it
 * has cleaned up.
 */
final class Interruption {
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private volatile Thread command;
  private volatile boolean signalled;

  /** The work must print its result itself, because the process may end as soon as it returns. */
  ExitCodes guard(Output output, Callable<ExitCodes> work) throws Exception {
    command = Thread.currentThread();
    try (Unfinished hook = new Unfinished()) {
      hook.add(() -> {
        if (!ended.isDone() && !Thread.currentThread().equals(command)) {
          signal();
          ended.join();
        }
      });
      try {
        ExitCodes exit = work.call();
        output.flushUnlessClosed();
        return exit;
      } catch (Exception e) {
        if (!signalled) {
          throw e;
        }
        // Libraries report an interrupt as all kinds of failures.
        output.note("Interrupted.");
        return ExitCodes.INTERRUPTED;
      } finally {
        ended.complete(null);
      }
    }
  }

  void signal() {
    signalled = true;
    command.interrupt();
  }

  /** Ends the work after a signal, even if a library has cleared the interrupt. For any thread. */
  void check() {
    if (signalled) {
      throw new CancellationException();
    }
  }
}
