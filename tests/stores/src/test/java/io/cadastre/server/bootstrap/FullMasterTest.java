package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.MasterJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link FullMaster} in a JVM with a master's default options. */
class FullMasterTest {
  private static final int ROUNDS = Integer.getInteger("cadastre.memory.rounds", 4);

  @Test
  void aMasterServesWhileAllItsBoundsAreFull(@TempDir Path directory)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(MasterJvm.DEFAULT_OPTIONS);
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
            FullMaster.class.getName(),
            Files.createDirectory(directory.resolve("master")).toString(),
            Integer.toString(ROUNDS)));
    Path log = directory.resolve("out");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean ended = process.waitFor(300L + ROUNDS, TimeUnit.SECONDS);
      String output = Files.readString(log);
      output.lines().filter(line -> line.startsWith("FIGURE ")).forEach(System.out::println);
      assertThat(ended && process.exitValue() == 0)
          .as(
              "%s%n%s",
              ended
                  ? output.substring(Math.max(0, output.indexOf("Exception in thread")))
                  : "Timed out",
              output)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
  }
}
