package io.cadastre.ufs.s3;

import io.cadastre.core.net.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A Garage cluster of one node. */
final class GarageNode {
  private static final String CONFIGURATION =
      """
      metadata_dir = "meta"
      data_dir = "data"
      replication_factor = 1
      rpc_bind_addr = "127.0.0.1:%d"
      rpc_public_addr = "127.0.0.1:%1$d"
      rpc_secret = "%s"
      [s3_api]
      s3_region = "us-east-1"
      api_bind_addr = "127.0.0.1:%d"
      """;

  private GarageNode() {}

  /** Returns Garage's version. */
  static String launch(Path garage, int port, ServerProcesses processes) throws IOException {
    Path configuration =
        Files.writeString(
            Files.createDirectories(processes.directory()).resolve("garage.toml"),
            CONFIGURATION.formatted(FreePorts.find(1).get(0), S3Server.SECRET, port));
    processes.setVariables(
        Map.of("GARAGE_CONFIG_FILE", configuration.toString(), "RUST_LOG", "warn"));
    processes.start(garage, "server");
    processes.awaitPort(port);
    String node = processes.run(garage, "node", "id", "--quiet").split("@")[0];
    processes.run(garage, "layout", "assign", "--zone", "a", "--capacity", "10G", node);
    processes.run(garage, "layout", "apply", "--version", "1");
    processes.run(garage, "key", "import", "--yes", S3Server.KEY_ID, S3Server.SECRET);
    processes.run(garage, "key", "allow", "--create-bucket", S3Server.KEY_ID);
    return processes.run(garage, "--version").split(" ")[1];
  }
}
