package io.cadastre.server.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Lets a real shell parse a command that Cadastre has printed. */
final class PastedCommand {
  private PastedCommand() {}

  /** The arguments that `cadastre` receives. */
  static String[] arguments(String command) {
    try {
      Process bash = new ProcessBuilder("bash").redirectErrorStream(true).start();
      try (OutputStream script = bash.getOutputStream()) {
        script.write(("cadastre() { printf '%s\\0' \"$@\"; }\n" + command + "\n").getBytes(UTF_8));
      }
      return new String(bash.getInputStream().readAllBytes(), UTF_8).split("\0");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
