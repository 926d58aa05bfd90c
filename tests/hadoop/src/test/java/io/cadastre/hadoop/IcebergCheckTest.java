package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code scripts/test --engines} runs the same cases with Iceberg itself. */
@ExtendWith(HadoopMaster.class)
class IcebergCheckTest {
  private static final String METADATA =
      "{\"location\" : \"%s\",\"snapshots\":[{\"manifest-list\":\"%s/metadata/snap-1.avro\"}]}";

  private final Configuration configuration = HadoopMaster.configuration();
  private final String name = UUID.randomUUID().toString();
  private final String table = "cadastre:/data/" + name;
  private final String tableInStore = "file://" + HadoopMaster.store().resolve(name);

  /** Has the name of the class that loads tables for Iceberg's Hadoop catalog. */
  private final class HadoopTableOperations {
    String load(Path file) throws IOException {
      return read(file);
    }

    Path write(String directory) throws IOException {
      return commit(directory, UUID.randomUUID() + ".metadata.json", "{}");
    }
  }

  private FileSystem files() throws IOException {
    return FileSystem.newInstance(URI.create("cadastre:///"), configuration);
  }

  private String read(Path file) throws IOException {
    try (FileSystem files = files();
        InputStream in = files.open(file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private Path commit(String directory, String version, String json) throws IOException {
    Path file = new Path(directory + "/metadata/" + version);
    try (FileSystem files = files();
        OutputStream raw = files.create(file);
        OutputStream out = version.contains(".gz") ? new GZIPOutputStream(raw) : raw) {
      out.write(json.getBytes(StandardCharsets.UTF_8));
    }
    return file;
  }

  @ParameterizedTest
  @CsvSource({
    "v1.metadata.json, true",
    "v2.metadata.json, false",
    "v3.gz.metadata.json, false",
  })
  void aTableThatWasCreatedOrCommittedAtTheStoresPathIsNotLoaded(String version, boolean created)
      throws IOException {
    String json =
        created ? METADATA.formatted(tableInStore, table) : METADATA.formatted(table, tableInStore);
    Path file = commit(table, version, json);
    assertThatThrownBy(() -> new HadoopTableOperations().load(file))
        .hasMessageContaining(tableInStore)
        .hasMessageContaining("two different paths");
  }

  @Test
  void aCommitToATableWithTwoPathsIsRefused() throws IOException {
    assertThatThrownBy(() -> new HadoopTableOperations().write(table))
        .hasMessageContaining("two different paths");
    assertThat(HadoopMaster.store().resolve(name + "/metadata").toFile().list()).isEmpty();
    assertThat(HadoopMaster.client().count("/data/" + name).value().getFiles()).isZero();

    assertThat(read(commit(table, UUID.randomUUID() + ".metadata.json", "copy"))).isEqualTo("copy");
    configuration.setBoolean(Settings.ICEBERG_CHECK, false);
    assertThat(read(new HadoopTableOperations().write(table))).isEqualTo("{}");
  }

  @Test
  void suchATableCanBeCopiedAndCanBeLoadedWithoutTheCheck() throws IOException {
    String json = METADATA.formatted(tableInStore, tableInStore);
    Path file = commit(table, "v1.metadata.json", json);
    assertThat(read(file)).isEqualTo(json);
    configuration.setBoolean(Settings.ICEBERG_CHECK, false);
    assertThat(new HadoopTableOperations().load(file)).isEqualTo(json);
  }

  @Test
  void aTableThatIsOnlyUsedThroughTheClusterIsLoaded() throws IOException {
    String json = METADATA.formatted(table, table);
    assertThat(new HadoopTableOperations().load(commit(table, "v1.metadata.json", json)))
        .isEqualTo(json);
  }

  @Test
  void aTableWithTheSamePathInItsStoreIsWrittenAndLoaded() throws IOException {
    String path = HadoopMaster.mountAtItsOwnPath(name).toString();
    assertThat(read(new HadoopTableOperations().write(path))).isEqualTo("{}");
    String json = METADATA.formatted("file://" + path, "cadastre:" + path);
    assertThat(new HadoopTableOperations().load(commit(path, "v1.metadata.json", json)))
        .isEqualTo(json);
  }
}
