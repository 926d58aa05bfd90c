package io.cadastre.engines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A Trino coordinator that only plans and a worker that reads and writes, each in its own process.
 * They start with the first statement, and log to the directory of the installation.
 */
final class TrinoCluster implements AutoCloseable {
  private static final String JVM_OPTIONS =
      "-Xmx1500m -XX:+UseG1GC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m"
          + " --add-modules=jdk.incubator.vector --enable-native-access=ALL-UNNAMED"
          + " --sun-misc-unsafe-memory-access=allow -Dconfig=config.properties";

  private final List<ServerProcess> nodes = new ArrayList<>();
  private final Path jdk;
  private final Path home;
  private final int port;

  /** The worker listens on the port after the coordinator's. */
  TrinoCluster(Path jdk, Path home, int port) {
    this.jdk = jdk;
    this.home = home;
    this.port = port;
  }

  private synchronized void startOnce() throws Exception {
    if (nodes.isEmpty()) {
      nodes.add(start(true));
      nodes.add(start(false));
      for (ServerProcess node : nodes) {
        node.awaitOutput("SERVER STARTED");
      }
    }
  }

  private ServerProcess start(boolean coordinator) throws IOException {
    String name = coordinator ? "coordinator" : "worker";
    // Trino stores its catalogs here, and must not find those of an earlier engine.
    Path directory = Files.createTempDirectory(Path.of("").toAbsolutePath(), "trino-" + name);
    Files.writeString(
        directory.resolve("config.properties"),
        """
        coordinator=%s
        node.environment=test
        node.bind-ip=127.0.0.1
        node.internal-address=127.0.0.1
        node-scheduler.include-coordinator=false
        http-server.http.port=%d
        discovery.uri=http://127.0.0.1:%d
        plugin.dir=%s/plugin
        catalog.management=dynamic
        """
            .formatted(coordinator, coordinator ? port : port + 1, port, home));
    List<String> command =
        new ArrayList<>(List.of(jdk + "/bin/java", "-Djava.io.tmpdir=" + directory));
    command.addAll(List.of(JVM_OPTIONS.split(" ")));
    command.addAll(BareStores.SDK_1_OPTIONS);
    command.addAll(List.of("-cp", home + "/main:" + home + "/lib/*", "TrinoMain"));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    if (S3Endpoint.isGatewayRunning()) {
      // For the manual's catalog in which only the coordinator uses the gateway.
      S3Endpoint endpoint = coordinator ? S3Endpoint.gateway() : S3Endpoint.bare();
      builder.environment().put("S3_ENDPOINT", endpoint.url());
      builder.environment().put("S3_ACCESS_KEY", endpoint.accessKey());
      builder.environment().put("S3_SECRET_KEY", endpoint.secret());
    }
    return ServerProcess.start(builder, home.resolve(name + ".log"));
  }

  /** Runs a statement with these headers, and returns its rows as {@code [1,2][3,4]}. */
  String execute(String statement, String... headers) throws Exception {
    startOnce();
    return new SqlClient("Trino", port).execute(statement, headers);
  }

  @Override
  public void close() {
    nodes.forEach(ServerProcess::close);
  }
}
