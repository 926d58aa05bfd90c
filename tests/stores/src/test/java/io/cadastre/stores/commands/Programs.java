package io.cadastre.stores.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs programs of this machine. */
final class Programs {
  record Result(int exit, String output) {}

  private Programs() {}

  static Result run(Path directory, List<String> words) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }

  /** Returns the output of a program that must succeed. */
  static String output(Path directory, List<String> words)
      throws IOException, InterruptedException {
    Result result = run(directory, words);
    if (result.exit() != 0) {
      throw new IOException(words + " failed: " + result.output());
    }
    return result.output();
  }
}
