package io.cadastre.cli.drill;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import io.cadastre.core.file.Unfinished;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Turns Ctrl-C and SIGTERM into an interrupt of the command's thread, and delays the exit until it
 * has cleaned up.
 */
final class Interruption {
  private Interruption() {}

  /** The work must print its result itself, because the process may end as soon as it returns. */
  static ExitCodes guard(Output output, Callable<ExitCodes> work) throws Exception {
    Thread command = Thread.currentThread();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try (Unfinished hook = new Unfinished()) {
      hook.add(
          () -> {
            if (!ended.isDone() && !Thread.currentThread().equals(command)) {
              command.interrupt();
              ended.join();
            }
          });
      try {
        ExitCodes exit = work.call();
        output.flush();
        return exit;
      } finally {
        ended.complete(null);
      }
    }
  }
}
