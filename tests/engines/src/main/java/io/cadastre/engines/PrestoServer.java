package io.cadastre.engines;

import io.cadastre.engines.TrinoCatalogs.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Presto in one process, with the catalog of {@code docs/clients/trino.md} on the second gateway,
 * and a catalog that has the Hadoop jar.
 */
final class PrestoServer implements AutoCloseable {
  private final ServerProcess server;
  private final HiveServer hive;
  private final int port;

  PrestoServer(Path home, Path clientJar, HiveServer hive, Manual manual, int port)
      throws IOException {
    this.hive = hive;
    this.port = port;
    Path directory = Path.of("presto").toAbsolutePath();
    Path plugin = Files.createDirectories(directory.resolve("plugin/hive"));
    try (Stream<Path> jars = Files.list(home.resolve("opt/presto-server/plugin/hive-hadoop2"))) {
      for (Path jar : Stream.concat(jars, Stream.of(clientJar)).toList()) {
        Files.createSymbolicLink(plugin.resolve(jar.getFileName()), jar);
      }
    }
    writeCatalogs(Files.createDirectories(directory.resolve("etc/catalog")), manual);
    Files.writeString(
        directory.resolve("config.properties"),
        """
        coordinator=true
        node-scheduler.include-coordinator=true
        node.environment=test
        node.id=one
        node.bind-ip=127.0.0.1
        node.internal-address=127.0.0.1
        http-server.http.port=%d
        http-server.log.enabled=false
        discovery-server.enabled=true
        discovery.uri=http://127.0.0.1:%<d
        task.concurrency=2
        query.hash-partition-count=2
        """
            .formatted(port));
    ProcessBuilder java =
        new ProcessBuilder(
            home + "/bin/java",
            "-Xmx2g",
            "-XX:+UseG1GC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=256m",
            "-Djava.io.tmpdir=" + directory,
            "-Dconfig=config.properties",
            "-cp",
            home + "/opt/presto-server/lib/*",
            "com.facebook.presto.server.PrestoServer");
    server = ServerProcess.start(java.directory(directory.toFile()), home.resolve("presto.log"));
  }

  /** Later lines override the manual's. */
  private void writeCatalogs(Path directory, Manual manual) throws IOException {
    String common =
        """
        connector.name=hive-hadoop2
        hive.metastore.uri=%s
        hive.metastore-timeout=2m
        hive.non-managed-table-writes-enabled=true
        hive.allow-drop-table=true
        """
            .formatted(hive.metastore());
    Files.writeString(
        directory.resolve("jar.properties"), common + "hive.config.resources=" + hive.coreSite());
    if (S3Endpoint.isGatewayRunning()) {
      S3Endpoint s3 = S3Endpoint.secondGateway();
      Files.writeString(
          directory.resolve("gateway.properties"),
          manual.block("Presto", "properties")
              + common
              + "hive.s3.endpoint=%s\nhive.s3.aws-access-key=%s\nhive.s3.aws-secret-key=%s\n"
                  .formatted(s3.url(), s3.accessKey(), s3.secret()));
    }
  }

  /** Creates a schema in the place, which is at this URL for the catalog. */
  Session session(String catalog, Place place, String url) throws Exception {
    hive.awaitStart();
    server.awaitOutput("SERVER STARTED");
    SqlClient client = new SqlClient("Presto", port);
    String schema = place.name().replace('-', '_');
    client.execute(
        "CREATE SCHEMA %s.%s WITH (location = '%s/managed')".formatted(catalog, schema, url));
    return statement ->
        client.execute(
            statement.replace("SCHEMA", schema).replace("ROOT", url),
            "X-Presto-Catalog",
            catalog,
            "X-Presto-Schema",
            schema);
  }

  @Override
  public void close() {
    server.close();
    hive.close();
  }
}
