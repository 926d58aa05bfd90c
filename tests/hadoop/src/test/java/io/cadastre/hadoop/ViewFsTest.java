package io.cadastre.hadoop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.config.NamedClusters;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.security.PrivilegedExceptionAction;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two clusters in one engine, by name and joined by Hadoop's ViewFs. */
@ExtendWith(HadoopMaster.class)
class ViewFsTest {
  private static final URI VIEW = URI.create("viewfs://company/");

  private static TestMaster second;
  private static java.nio.file.Path secondStore;

  @BeforeAll
  static void startSecondCluster() throws IOException {
    java.nio.file.Path directory = Files.createDirectory(HadoopMaster.directory().resolve("logs"));
    secondStore = Files.createDirectory(directory.resolve("store"));
    second = TestMaster.in(directory).withHttp().start();
    second
        .client()
        .mount("/data", "file://" + secondStore, MountOptions.DEFAULT.withWritable(true));
  }

  @AfterAll
  static void stopSecondCluster() throws IOException {
    second.close();
  }

  /** Links /sales and /logs to the same directory of each cluster. */
  private static Configuration configuration(String directory) throws IOException {
    Configuration configuration = new Configuration();
    String place = second.place();
    configuration.set("fs.cadastre.cluster.sales.masters", HadoopMaster.httpAddress());
    configuration.set(
        "fs.cadastre.cluster.logs.masters", "127.0.0.1" + place.substring(place.lastIndexOf(':')));
    configuration.set("fs.AbstractFileSystem.cadastre.impl", CadastreFs.class.getName());
    for (String cluster : List.of("sales", "logs")) {
      Path target = new Path("cadastre://" + cluster + "/data/" + directory);
      target.getFileSystem(configuration).mkdirs(target);
      configuration.set("fs.viewfs.mounttable.company.link./" + cluster, target.toString());
    }
    return configuration;
  }

  @Test
  void oneViewReadsAndWritesBothClusters() throws Exception {
    try (FileSystem view = FileSystem.newInstance(VIEW, configuration("view"))) {
      write(view.create(new Path("/sales/day=1/a")), "one");
      write(view.create(new Path("/logs/day=1/tmp")), "three");
      assertThat(view.rename(new Path("/logs/day=1/tmp"), new Path("/logs/day=1/b"))).isTrue();

      assertThat(HadoopMaster.store().resolve("view/day=1/a")).hasContent("one");
      assertThat(secondStore.resolve("view/day=1/b")).hasContent("three");
      assertThat(read(view.open(new Path("/logs/day=1/b")))).isEqualTo("three");
      List<String> files = new ArrayList<>();
      for (RemoteIterator<LocatedFileStatus> all = view.listFiles(new Path("/logs"), true);
          all.hasNext(); ) {
        files.add(all.next().getPath().toString());
      }
      assertThat(files).containsExactly("viewfs://company/logs/day=1/b");
      assertThat(bytesBelowRoot(view.getConf())).isEqualTo(8);

      assertThatThrownBy(() -> view.rename(new Path("/sales/day=1/a"), new Path("/logs/a")))
          .hasMessageContaining("Renames across Mount points not supported");
      assertThat(view.delete(new Path("/logs/day=1"), true)).isTrue();
      assertThat(view.exists(new Path("/sales/day=1/a"))).isTrue();
    }
  }

  /** Delta Lake and Structured Streaming commit in this way. */
  @Test
  void fileContextRenamesThroughTheView() throws IOException {
    FileContext view = FileContext.getFileContext(VIEW, configuration("context"));
    Path temporary = new Path("/logs/tmp");
    Path commit = new Path("/logs/0.json");
    write(view.create(commit, EnumSet.of(CreateFlag.CREATE)), "old");
    write(view.create(temporary, EnumSet.of(CreateFlag.CREATE)), "new");
    assertThatThrownBy(() -> view.rename(temporary, commit))
        .isInstanceOf(org.apache.hadoop.fs.FileAlreadyExistsException.class);
    view.rename(temporary, commit, Options.Rename.OVERWRITE);
    assertThat(read(view.open(commit))).isEqualTo("new");
  }

  @Test
  void aNamedClusterInheritsSettingsButNotTheToken() throws IOException {
    Configuration configuration = configuration("settings");
    configuration.set(Settings.TOKEN, "env:DEFAULT_TOKEN");
    configuration.set(Settings.TIMEOUT, "7s");
    configuration.set(Settings.SYNC_INTERVAL, "1m");
    configuration.set("fs.cadastre.cluster.logs.sync.interval", "0");

    Configuration logs = NamedClusters.settingsOf(URI.create("cadastre://LOGS/"), configuration);

    assertThat(logs.get(Settings.TOKEN)).isNull();
    assertThat(Settings.timeoutMillis(logs)).isEqualTo(7_000);
    assertThat(Settings.syncInterval(logs)).isEqualTo("0");
  }

  @Test
  void anUnknownNameNeverReachesTheDefaultCluster() {
    Path typo = new Path("cadastre://data/table");
    assertThatThrownBy(() -> typo.getFileSystem(HadoopMaster.configuration()))
        .hasMessageContaining("Expected cadastre:///path")
        .hasMessageContaining("fs.cadastre.cluster.data.masters");
  }

  /** ViewFs lists its own directories only for a user who has a group. */
  private static long bytesBelowRoot(Configuration configuration) throws Exception {
    PrivilegedExceptionAction<Long> count =
        () -> {
          try (FileSystem view = FileSystem.newInstance(VIEW, configuration)) {
            return view.getContentSummary(new Path("/")).getLength();
          }
        };
    return UserGroupInformation.createUserForTesting("analyst", new String[] {"staff"}).doAs(count);
  }

  private static void write(OutputStream stream, String text) throws IOException {
    try (stream) {
      stream.write(text.getBytes(UTF_8));
    }
  }

  private static String read(InputStream stream) throws IOException {
    try (stream) {
      return new String(stream.readAllBytes(), UTF_8);
    }
  }
}
