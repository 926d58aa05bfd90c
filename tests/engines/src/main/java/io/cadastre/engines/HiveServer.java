package io.cadastre.engines;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;

/**
 * A Hive metastore and Hive's driver in one process; see {@code hive/HiveServers.java}. They reach
 * the gateway's buckets through the gateway, as the manual requires.
 */
final class HiveServer implements AutoCloseable {
  private final Path directory = Files.createTempDirectory(Path.of("").toAbsolutePath(), "hive");
  private final ServerProcess server;
  private final int port;

  /** The metastore listens on the port, and the driver on the next one. */
  HiveServer(Path jdk, Path home, Path clientJar, Cluster cluster, int port) throws IOException {
    this.port = port;
    Configuration site = new Configuration(false);
    site.set("fs.cadastre.masters", cluster.masters());
    site.set("fs.AbstractFileSystem.cadastre.impl", "io.cadastre.hadoop.CadastreFs");
    if (S3Endpoint.isGatewayRunning()) {
      for (String prefix :
          List.of("fs.s3a.bucket.gateway-bucket.", "fs.s3a.bucket.events-bucket.")) {
        site.set(prefix + "endpoint", S3Endpoint.gateway().url());
        site.set(prefix + "access.key", S3Endpoint.gateway().accessKey());
        site.set(prefix + "secret.key", S3Endpoint.gateway().secret());
      }
    }
    BareStores.writeSite(site, coreSite());
    Map.of(
            "javax.jdo.option.ConnectionURL", "jdbc:derby:memory:metastore;create=true",
            "datanucleus.schema.autoCreateAll", "true",
            "hive.metastore.schema.verification", "false",
            "hive.metastore.warehouse.dir", "file://" + directory + "/warehouse",
            "hive.exec.scratchdir", "file://" + directory + "/scratch",
            "hive.exec.submit.local.task.via.child", "false",
            "hive.stats.column.autogather", "false",
            "hive.compute.query.using.stats", "false",
            "hive.exec.dynamic.partition.mode", "nonstrict",
            "mapreduce.framework.name", "local")
        .forEach(site::set);
    BareStores.writeSite(site, directory.resolve("hive-site.xml"));
    // Only the log has the cause of a failed task.
    Files.writeString(
        directory.resolve("log4j.properties"),
        """
        log4j.rootLogger=WARN, console
        log4j.appender.console=org.apache.log4j.ConsoleAppender
        log4j.appender.console.layout=org.apache.log4j.SimpleLayout
        """);
    ProcessBuilder java =
        new ProcessBuilder(
            jdk + "/bin/java",
            "-Xmx1g",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + directory,
            "-cp",
            ".:%s:%<s/lib/*:%s".formatted(home, clientJar),
            "HiveServers",
            String.valueOf(port),
            String.valueOf(port + 1));
    java.command().addAll(1, BareStores.SDK_1_OPTIONS);
    server = ServerProcess.start(java.directory(directory.toFile()), home.resolve("hive.log"));
  }

  Path coreSite() {
    return directory.resolve("core-site.xml");
  }

  String metastore() {
    return "thrift://127.0.0.1:" + port;
  }

  void awaitStart() throws Exception {
    server.awaitOutput("HIVE STARTED");
  }

  /** Runs a statement in Hive's driver, and returns its rows. */
  String execute(String statement) throws Exception {
    awaitStart();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port + 1)) {
      socket.getOutputStream().write((statement + "\n").getBytes(StandardCharsets.UTF_8));
      String reply =
          new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (!reply.startsWith("[")) {
        throw new IOException(reply + " in " + statement);
      }
      return reply.replace('\t', ' ');
    }
  }

  @Override
  public void close() {
    server.close();
  }
}
