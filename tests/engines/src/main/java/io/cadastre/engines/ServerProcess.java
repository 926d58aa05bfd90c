package io.cadastre.engines;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A server of an engine, whose output goes to a file. */
record ServerProcess(Process process, Path log) implements AutoCloseable {
  static ServerProcess start(ProcessBuilder builder, Path log) throws IOException {
    return new ServerProcess(
        builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
  }

  void awaitOutput(String text) throws Exception {
    Await.until(
        log + " has " + text,
        () -> {
          if (!process.isAlive()) {
            throw new IOException("The server has exited; see " + log);
          }
          return Files.readString(log, StandardCharsets.ISO_8859_1).contains(text);
        });
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
