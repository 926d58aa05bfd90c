package io.cadastre.cli.drill;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.TimeText;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A running command of the operator. It outlives whatever ends the drill, because half of "pause,
 * sleep, resume" would leave the master paused.
 */
final class ShellCommand {
  private static final String SHELL = "/bin/sh";

  /**
   * Ctrl-C, a closed terminal and {@code timeout} signal the whole process group. SIGTERM is caught
   * and not ignored, because a master that the command starts would inherit that.
   */
  private static final String WRAPPER =
      "trap '' INT HUP; trap : TERM; exec 2>&1 </dev/null; eval \"$1\"";

  /**
   * Copies the output to standard error, so that {@code --json} stays valid. If that is closed, it
   * discards the rest, so that the command gets neither SIGPIPE nor an error.
   */
  private static final String RELAY = "trap '' INT HUP TERM PIPE; cat >&2; exec cat >/dev/null";

  /** The relay runs on if the command has left a process in the background. */
  private static final long RELAY_MILLIS = 200;

  private final String option;
  private final Process shell;
  private final Process relay;

  /**
   * Starts the command.
   *
   * @param option names the command in messages
   * @param destination of its output
   */
  ShellCommand(String option, String text, Map<String, String> variables, Redirect destination) {
    this.option = option;
    ProcessBuilder command = new ProcessBuilder(SHELL, "-c", WRAPPER, "sh", text);
    command.environment().putAll(variables);
    try {
      List<Process> started =
          ProcessBuilder.startPipeline(
              List.of(
                  command,
                  new ProcessBuilder(SHELL, "-c", RELAY)
                      .redirectOutput(Redirect.DISCARD)
                      .redirectError(destination)));
      shell = started.get(0);
      relay = started.get(1);
    } catch (IOException e) {
      throw noShell(e);
    }
  }

  /** Parses a command without running it, and throws a usage error if the shell rejects it. */
  static void checkSyntax(String option, String text) throws InterruptedException {
    try {
      Process parser =
          new ProcessBuilder(SHELL, "-n", "-c", " " + text).redirectErrorStream(true).start();
      String error = new String(parser.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (parser.waitFor() != 0) {
        throw CliFailure.usage(option + " is not a valid shell command: " + error.strip());
      }
    } catch (IOException e) {
      throw noShell(e);
    }
  }

  private static CliFailure noShell(IOException e) {
    return CliFailure.local("Cannot start " + SHELL + ": " + e.getMessage(), e);
  }

  boolean isRunning() {
    return shell.isAlive();
  }

  /** Returns the exit code, and kills the command at the timeout. Warns if it has failed. */
  int await(Duration timeout, Output output) throws InterruptedException {
    if (shell.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      relay.waitFor(RELAY_MILLIS, TimeUnit.MILLISECONDS);
      if (shell.exitValue() != 0) {
        output.warn("The command of " + option + " exited with " + shell.exitValue() + ".");
      }
    } else {
      List<ProcessHandle> children = shell.descendants().toList();
      shell.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
      output.warn(
          "The command of "
              + option
              + " was killed after "
              + TimeText.elapsed(timeout.toMillis())
              + ".");
    }
    return shell.waitFor();
  }
}
