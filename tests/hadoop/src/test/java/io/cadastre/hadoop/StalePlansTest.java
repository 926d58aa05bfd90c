package io.cadastre.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Map;
import java.util.UUID;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.LongWritable;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapred.FileInputFormat;
import org.apache.hadoop.mapred.InputSplit;
import org.apache.hadoop.mapred.JobConf;
import org.apache.hadoop.mapred.RecordReader;
import org.apache.hadoop.mapred.Reporter;
import org.apache.hadoop.mapred.TextInputFormat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Jobs plan from a cached listing after another program has changed their table. The tasks are
 * Hadoop's own readers, and each attempt asks another one of three masters.
 */
class StalePlansTest {
  private static final int ATTEMPTS = 6;

  @TempDir static java.nio.file.Path directory;
  private static java.nio.file.Path store;
  private static MasterCluster cluster;

  private final String table = UUID.randomUUID().toString();
  private String mount = "/cached";

  @BeforeAll
  static void start() throws IOException {
    store = Files.createDirectory(directory.resolve("store"));
    cluster =
        new MasterCluster(
            directory, PlantedBug.NONE, Map.of("cadastre.master.http.enabled", "true"));
    try (MetadataClient client = cluster.client()) {
      client.mount("/cached", "file://" + store, MountOptions.DEFAULT.withShared(true));
      client.mount("/exact", "file://" + store, MountOptions.DEFAULT.withShared(true));
      client.setPolicy("/cached", Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private JobConf settings(int master) {
    String place = cluster.place(master % MasterCluster.SIZE);
    JobConf job = new JobConf();
    job.set(Settings.MASTERS, "127.0.0.1" + place.substring(place.lastIndexOf(':')));
    job.setBoolean("fs.cadastre.impl.disable.cache", true);
    job.setBoolean(FileInputFormat.INPUT_DIR_RECURSIVE, true);
    return job;
  }

  private Path path(String name) {
    return new Path("cadastre://" + mount + "/" + table + "/" + name);
  }

  private void write(String name, int rows) throws IOException {
    java.nio.file.Path file = store.resolve(table).resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "row\n".repeat(rows));
  }

  private void compact(String partition) throws IOException {
    write(partition + "/compacted", 10);
    Files.delete(store.resolve(table).resolve(partition + "/a"));
  }

  private InputSplit[] plan(String name) throws IOException {
    JobConf job = settings(0);
    FileInputFormat.setInputPaths(job, path(name));
    TextInputFormat format = new TextInputFormat();
    format.configure(job);
    return format.getSplits(job, 1);
  }

  private int rows(int attempt, InputSplit... splits) throws IOException {
    JobConf job = settings(attempt);
    int rows = 0;
    for (InputSplit split : splits) {
      try (RecordReader<LongWritable, Text> reader =
          new TextInputFormat().getRecordReader(split, job, Reporter.NULL)) {
        while (reader.next(new LongWritable(), new Text())) {
          rows++;
        }
      }
    }
    return rows;
  }

  /** An engine that ignores missing files searches the causes for a FileNotFoundException. */
  private void assertEveryAttemptFails(InputSplit split) {
    for (int i = 0; i < ATTEMPTS; i++) {
      int attempt = i;
      assertThatThrownBy(() -> rows(attempt, split))
          .as("attempt %d", attempt)
          .isNotInstanceOf(FileNotFoundException.class)
          .hasNoCause()
          .hasMessageContaining("this job was planned from a cached listing");
    }
  }

  private void assertEveryMasterReads(InputSplit[] splits, int rows) throws IOException {
    for (int master = 0; master < MasterCluster.SIZE; master++) {
      assertThat(rows(master, splits)).isEqualTo(rows);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a"})
  void noRetryCutsAReplacedFileAndOneRerunIsRight(String input) throws IOException {
    write("a", 100);
    assertThat(rows(0, plan(input))).isEqualTo(100);
    write("a", 1000);

    assertEveryAttemptFails(plan(input)[0]);

    assertEveryMasterReads(plan(input), 1000);
  }

  @Test
  void noAttemptSkipsACompactedFileAndOneRerunIsRight() throws IOException {
    for (int day = 0; day < 3; day++) {
      write("day=" + day + "/hour=0/a", 10);
    }
    assertThat(rows(0, plan(""))).isEqualTo(30);
    for (int day = 0; day < 4; day++) {
      write("day=" + day + "/hour=0/a", 10);
      compact("day=" + day + "/hour=0");
    }
    InputSplit[] stale = plan("");

    assertEveryAttemptFails(stale[0]);
    // The table is due now, so this file is gone before its task reaches the store.
    assertEveryAttemptFails(stale[1]);

    assertEveryMasterReads(plan(""), 40);
  }

  /** As Python does: a reader of whole files sends a plain refresh. */
  @Test
  void anyReaderThatMissesAFileMakesItsTableDueAndNothingElse() throws IOException {
    write("t/day=0/a", 10);
    write("t/day=1/a", 10);
    write("other/a", 10);
    assertThat(rows(0, plan(""))).isEqualTo(30);
    compact("t/day=0");
    compact("t/day=1");
    write("other/b", 10);

    try (FileSystem files = path("").getFileSystem(settings(0))) {
      assertThatThrownBy(() -> files.open(path("t/day=0/a")))
          .isInstanceOf(FileNotFoundException.class);
    }

    assertEveryMasterReads(plan("t"), 20);
    assertThat(plan("other")).as("still cached").hasSize(1);
  }

  @Test
  void aReaderOfTheWholeFileIsNotRefusedWithTheTasks() throws IOException {
    write("a", 1);
    assertThat(rows(0, plan(""))).isEqualTo(1);
    write("a", 2);
    assertEveryAttemptFails(plan("")[0]);

    try (FileSystem files = path("").getFileSystem(settings(0));
        InputStream in = files.open(path("a"))) {
      assertThat(in).hasContent("row\nrow\n");
    }
  }

  @Test
  void anExactMountBehavesAsTheStore() throws IOException {
    mount = "/exact";
    write("day=0/a", 10);
    write("day=1/a", 10);
    assertThat(rows(0, plan(""))).isEqualTo(20);
    write("day=0/a", 100);
    assertThat(rows(0, plan(""))).isEqualTo(110);

    InputSplit[] replaced = plan("day=0");
    InputSplit[] deleted = plan("day=1");
    write("day=0/a", 5);
    compact("day=1");

    assertEveryMasterReads(replaced, 5);
    assertThatThrownBy(() -> rows(0, deleted)).isInstanceOf(FileNotFoundException.class);
  }
}
