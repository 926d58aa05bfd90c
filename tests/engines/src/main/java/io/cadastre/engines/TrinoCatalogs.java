package io.cadastre.engines;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.hadoop.conf.Configuration;

/**
 * Creates catalogs with the settings of {@code docs/clients/trino.md}. They share one metastore in
 * local files, so a table that one catalog has created can be read by another route.
 */
final class TrinoCatalogs {
  static final String JAR_SECTION = "Through the Hadoop jar";

  /** How a catalog reaches its files. */
  enum Route {
    JAR,
    GATEWAY,
    COORDINATOR_ONLY,
    BARE,
    BARE_WITH_CACHE
  }

  /** Runs statements in one schema of one catalog. */
  interface Session {
    String execute(String statement) throws Exception;
  }

  private final TrinoCluster trino;
  private final Manual manual;
  private final Path directory = Path.of("trino").toAbsolutePath();
  private final Set<String> created = new HashSet<>();

  TrinoCatalogs(TrinoCluster trino, Manual manual) throws IOException {
    this.trino = trino;
    this.manual = manual;
    Configuration site = new Configuration(false);
    site.addResource(
        new ByteArrayInputStream(
            manual.block(JAR_SECTION, "xml").getBytes(StandardCharsets.UTF_8)));
    BareStores.writeSite(site, directory.resolve("core-site.xml"));
  }

  Session hive(Route route, Place place) throws Exception {
    return session("hive", route, place);
  }

  Session iceberg(Route route, Place place) throws Exception {
    return session("iceberg", route, place);
  }

  private Session session(String connector, Route route, Place place) throws Exception {
    String catalog = connector + "_" + route.name().toLowerCase(Locale.ROOT);
    if (!created.contains(catalog)) {
      StringJoiner with = new StringJoiner(", ", " WITH (", ")");
      settings(connector, route)
          .forEach((key, value) -> with.add("\"" + key + "\" = '" + value + "'"));
      trino.execute("CREATE CATALOG " + catalog + " USING " + connector + with);
      created.add(catalog);
    }
    String schema = place.name().replace('-', '_');
    trino.execute("CREATE SCHEMA IF NOT EXISTS " + catalog + "." + schema);
    return statement ->
        trino.execute(place.adapt(statement), "X-Trino-Catalog", catalog, "X-Trino-Schema", schema);
  }

  private Properties settings(String connector, Route route) throws IOException {
    Properties settings = new Properties();
    settings.load(new StringReader(fileSystem(route)));
    settings.put("fs.local.enabled", "true");
    settings.put("local.location", directory.toString());
    settings.put("hive.metastore.catalog.dir", "local:///metastore");
    settings.put("hive.metastore.disable-location-checks", "true");
    if (connector.equals("hive")) {
      settings.put("hive.metastore", "file");
      settings.put("hive.non-managed-table-writes-enabled", "true");
    } else {
      settings.put("iceberg.catalog.type", "TESTING_FILE_METASTORE");
      settings.remove("hive.temporary-staging-directory-enabled");
    }
    return settings;
  }

  private String fileSystem(Route route) {
    return switch (route) {
      case JAR ->
          manual.block(JAR_SECTION, "properties").replace("/etc/trino", directory.toString());
      case GATEWAY -> nativeS3(S3Endpoint.gateway());
      case COORDINATOR_ONLY -> manual.block("The gateway on the coordinator only", "properties");
      case BARE -> nativeS3(S3Endpoint.bare());
      case BARE_WITH_CACHE ->
          nativeS3(S3Endpoint.bare())
              + "hive.file-status-cache-tables=*\nhive.file-status-cache-expire-time=1h";
    };
  }

  /** Later lines override the manual's. */
  private String nativeS3(S3Endpoint endpoint) {
    return manual.block("Through the gateway", "properties")
        + "s3.endpoint=%s\ns3.aws-access-key=%s\ns3.aws-secret-key=%s\n"
            .formatted(endpoint.url(), endpoint.accessKey(), endpoint.secret());
  }
}
