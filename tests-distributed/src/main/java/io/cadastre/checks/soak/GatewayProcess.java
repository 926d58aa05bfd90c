package io.cadastre.checks.soak;

import io.cadastre.bench.cluster.ProcessUsage;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** An installation's gateway with its default JVM options. It ends with this JVM at the latest. */
final class GatewayProcess implements AutoCloseable {
  private final Process process;
  private final URI endpoint;
  private final Path output;

  /**
   * @param store the mount options that reach the bucket
   * @param users each gets an access key whose id is the user's name
   */
  GatewayProcess(
      Path installation,
      Path directory,
      int port,
      List<String> masters,
      Map<String, String> store,
      List<String> users)
      throws IOException {
    endpoint = URI.create("http://127.0.0.1:" + port);
    output = Files.createDirectories(directory).resolve("out.log");
    Path keys =
        Files.createFile(
            directory.resolve("keys"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.write(
        keys,
        users.stream()
            .map(user -> "%s %s user=%s rw=*".formatted(user, BucketClient.SECRET, user))
            .toList());
    List<String> command = new ArrayList<>();
    command.addAll(List.of(installation.resolve("bin/cadastre").toString(), "gateway", "start"));
    command.addAll(List.of("--masters", String.join(",", masters)));
    command.add("-Dcadastre.gateway.port=" + port);
    command.add("-Dcadastre.gateway.keys.file=" + keys);
    store.forEach((name, value) -> command.add("-Dcadastre.gateway." + name + "=" + value));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().remove("CADASTRE_GATEWAY_OPTS");
    builder.environment().put("CADASTRE_LOGS_DIR", directory.toString());
    builder.environment().put("JDK_JAVA_OPTIONS", ProcessUsage.TRACK_NATIVE_MEMORY);
    process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "stop-gateway"));
  }

  void awaitConnected() throws IOException, InterruptedException {
    long end = System.nanoTime() + Calls.HANG.toNanos();
    while (!Files.readString(output).contains("Connected to the cluster")) {
      if (process.waitFor(200, TimeUnit.MILLISECONDS) || System.nanoTime() - end > 0) {
        throw new IllegalStateException("The gateway did not start; see " + output);
      }
    }
  }

  URI endpoint() {
    return endpoint;
  }

  long pid() {
    return process.pid();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
