package io.cadastre.cli.top;

import io.cadastre.cli.base.CliEnvironment;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Finds the number of lines of the user's terminal, for which Java has no API. */
final class TerminalHeight {
  private static final int DEFAULT = 24;

  private TerminalHeight() {}

  /** The variable LINES takes precedence, as POSIX specifies. */
  static int of(CliEnvironment environment) {
    return environment
        .variable("LINES")
        .or(TerminalHeight::fromStty)
        .filter(text -> text.matches("[1-9][0-9]{0,3}"))
        .map(Integer::parseInt)
        .orElse(DEFAULT);
  }

  private static Optional<String> fromStty() {
    ProcessBuilder stty =
        new ProcessBuilder("stty", "size")
            .redirectInput(new File("/dev/tty"))
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    try (InputStream size = stty.start().getInputStream()) {
      return Optional.of(
          new String(size.readAllBytes(), StandardCharsets.US_ASCII).split(" ", 2)[0]);
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
