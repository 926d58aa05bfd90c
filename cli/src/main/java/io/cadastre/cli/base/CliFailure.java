package io.cadastre.cli.base;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;

/**
 * A command cannot go on: the exit code and the words for the user, which say what to do next.
 * Carries no stack trace; its cause, if any, is shown with `--verbose`.
 */
public final class CliFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitCodes exit;

  public CliFailure(ExitCodes exit, String message) {
    this(exit, message, null);
  }

  public CliFailure(ExitCodes exit, String message, Throwable cause) {
    super(message, cause, false, false);
    this.exit = exit;
  }

  public static CliFailure usage(String message) {
    return new CliFailure(ExitCodes.USAGE, message);
  }

  /** The local machine failed: a file, a program, the output. */
  public static CliFailure local(String message, Throwable cause) {
    return new CliFailure(ExitCodes.INTERNAL, message, cause);
  }

  /** A file of this machine failed: the system's own message is often only the file's name. */
  public static CliFailure ofFile(String what, IOException e) {
    if (e instanceof InterruptedIOException || e instanceof ClosedByInterruptException) {
      return new CliFailure(ExitCodes.INTERRUPTED, "Interrupted", e);
    }
    String reason = String.valueOf(e.getMessage());
    if (e instanceof NoSuchFileException) {
      reason += ": no such file or directory on this machine";
    } else if (e instanceof AccessDeniedException) {
      reason += ": permission denied";
    } else if (e instanceof FileAlreadyExistsException) {
      reason += ": already exists";
    }
    return local(what + ": " + reason, e);
  }

  public ExitCodes exit() {
    return exit;
  }
}
