package io.cadastre.bench.cluster;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The files of one master, which is named after its directory. The Java and Clojure harnesses both
 * start their masters here. It works with the libraries of any release, so it cannot use the
 * classes of {@code cadastre local}.
 */
public record MasterHome(Path directory) {
  private static final String MAIN = "io.cadastre.server.bootstrap.ServerMain";

  public Path logs() {
    return directory.resolve("logs");
  }

  private Path configuration() {
    return directory.resolve("cadastre.properties");
  }

  /** Replaces the configuration, which the master reads when it starts. */
  public void configure(Map<String, ?> values) throws IOException {
    Files.createDirectories(logs());
    Files.write(
        configuration(),
        values.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList());
  }

  /**
   * Starts the master, and does not wait for it.
   *
   * @param wrapper the words before the command, such as those that enter a network namespace
   */
  public Process start(
      List<String> wrapper,
      List<String> jvmOptions,
      String classPath,
      Map<String, String> environment)
      throws IOException {
    Path temporary = Files.createDirectories(directory.resolve("tmp"));
    // A killed process leaves its native libraries behind.
    MoreFiles.deleteDirectoryContents(temporary);
    List<String> command = new ArrayList<>(wrapper);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmOptions);
    command.add("-Djava.io.tmpdir=" + temporary);
    command.add("-Dcadastre.logs.dir=" + logs());
    command.add("-Dcadastre.node=" + directory.getFileName());
    command.addAll(List.of("-cp", classPath, MAIN, "--conf", configuration().toString()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logs().resolve("out.log").toFile()));
    builder.environment().put("LC_ALL", "C.UTF-8");
    builder.environment().putAll(environment);
    Process process = builder.start();
    Files.writeString(directory.resolve("master.pid"), process.pid() + "\n");
    return process;
  }
}
