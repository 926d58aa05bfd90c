package io.cadastre.stores.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The bucket is the oracle of a mount's balance. One workload runs through three masters, and then
 * with s3a on the bare bucket. The Hadoop clients take the bucket's endpoint from the mount.
 */
@Timeout(600)
class BalanceTest {
  private static final int PARTITIONS = 120;
  private static final int FILES = 30;

  @TempDir java.nio.file.Path directory;
  private final MemoryBucket bucket = new MemoryBucket();
  private final LongAdder ofMasters = new LongAdder();
  private final LongAdder ofClients = new LongAdder();

  @Test
  void sentRequestsEqualTheBucketsCountAndSavedOnesAreWithinATenthOfS3a() throws Exception {
    for (int i = 0; i < PARTITIONS * FILES; i++) {
      bucket.write("table/day=" + i / FILES + "/part-" + i % FILES, new byte[] {1});
    }
    try (MemoryS3 server = new MemoryS3(bucket);
        MasterCluster cluster =
            new MasterCluster(
                directory,
                PlantedBug.NONE,
                Map.of(
                    "cadastre.master.http.enabled",
                    "true",
                    "cadastre.master.metadata.sync.invalidated.rate",
                    "50"));
        MetadataClient client = cluster.client()) {
      Map<String, String> options =
          Map.of("s3.endpoint", server.endpoint().toString(), "s3.anonymous", "true");
      client.mount(
          "/lake", "s3://bucket/", MountOptions.DEFAULT.withWritable(true).withProperties(options));
      client.setPolicy("/lake", Map.of(Testbed.INTERVAL_KEY, "1h"));
      server.between((request, store) -> {
        (request.isFromMaster() ? ofMasters : ofClients).increment();
        return store.get();
      });

      for (int member = 0; member < MasterCluster.SIZE; member++) {
        Configuration configuration = s3a();
        configuration.set(
            "fs.cadastre.masters", "127.0.0.1:" + cluster.place(member).replaceFirst(".*:", ""));
        configuration.set("fs.cadastre.timeout", "3m");
        configuration.set("fs.cadastre.s3.from.mount", "true");
        query(URI.create("cadastre:///lake/table"), configuration);
      }
      long directThroughCadastre = ofClients.sumThenReset();
      long saved = total(client).getSaved();
      otherCauses(new Shell(directory, String.join(",", cluster.addresses())));

      await()
          .untilAsserted(() -> {
            Map<String, Long> sent = total(client).getSentMap();
            assertThat(sent).containsOnlyKeys("read", "change", "event", "command");
            assertThat(sent.values().stream().mapToLong(Long::longValue).sum())
                .isEqualTo(ofMasters.sum());
          });
      Configuration bare = bare(server);
      for (int member = 0; member < MasterCluster.SIZE; member++) {
        query(URI.create("s3a://bucket/table"), bare);
      }
      long avoided = ofClients.sum() - directThroughCadastre;
      System.out.println(
          "saved "
              + saved
              + ", avoided "
              + avoided
              + ", sent "
              + total(client).getSentMap()
              + ", bucket "
              + ofMasters.sum());
      assertThat(saved).isCloseTo(avoided, withinPercentage(10));
    }
  }

  @ParameterizedTest(name = "interval {0}")
  @CsvSource({"-1, 1.0", "0, 1.1"})
  void aCommitSendsAboutTheRequestsOfS3aAndTheBalanceShowsHowMany(String interval, double maxRatio)
      throws Exception {
    bucket.write("tables/other", new byte[] {1});
    try (MemoryS3 server = new MemoryS3(bucket);
        TestMaster master = TestMaster.in(directory).withHttp().start()) {
      Map<String, String> options =
          Map.of(
              "s3.endpoint",
              server.endpoint().toString(),
              "s3.anonymous",
              "true",
              "s3.conditions",
              "on");
      MetadataClient client = master.client();
      client.mount(
          "/lake", "s3://bucket/", MountOptions.DEFAULT.withWritable(true).withProperties(options));
      client.setPolicy("/lake", Map.of(Testbed.INTERVAL_KEY, interval));
      LongAdder requests = new LongAdder();
      server.between((request, store) -> {
        requests.increment();
        return store.get();
      });
      Configuration configuration = bare(server);
      commit(URI.create("s3a://bucket/tables/bare"), configuration);
      long ofS3a = requests.sumThenReset();
      configuration.set("fs.cadastre.masters", "127.0.0.1:" + master.httpAddress().getPort());

      commit(URI.create("cadastre:///lake/tables/ours"), configuration);

      assertThat(requests.sum()).isLessThan((long) (maxRatio * ofS3a));
      await()
          .untilAsserted(() -> {
            MountRequests total = total(client);
            long sent = total.getSentMap().values().stream().mapToLong(Long::longValue).sum();
            assertThat(total.getSaved() - sent).isCloseTo(ofS3a - requests.sum(), within(5L));
          });
    }
  }

  /** The calls of Spark's default committer, for one task that writes 20 partitions. */
  private static void commit(URI table, Configuration configuration) throws Exception {
    try (FileSystem files = FileSystem.newInstance(table, configuration, "admin")) {
      Path top = new Path(table);
      Path attempt = new Path(top, "_temporary/0/_temporary/attempt");
      Path task = new Path(top, "_temporary/0/task");
      assertThat(files.exists(top)).isFalse();
      files.mkdirs(task.getParent());
      for (int day = 0; day < 20; day++) {
        Path file = new Path(attempt, "day=" + day + "/part");
        try (OutputStream out = files.create(file, false)) {
          out.write(1);
        }
        assertThat(files.getFileStatus(file).getLen()).isEqualTo(1);
      }
      assertThat(files.rename(attempt, task)).isTrue();
      for (FileStatus partition : files.listStatus(task)) {
        Path target = new Path(top, partition.getPath().getName());
        assertThat(!files.exists(target) && files.rename(partition.getPath(), target)).isTrue();
      }
      assertThat(files.delete(new Path(top, "_temporary"), true)).isTrue();
      files.create(new Path(top, "_SUCCESS")).close();
      assertThat(files.listStatus(top)).hasSize(21);
    }
  }

  private static Configuration bare(MemoryS3 server) {
    Configuration bare = s3a();
    bare.set("fs.s3a.endpoint", server.endpoint().toString());
    bare.set("fs.s3a.endpoint.region", "us-east-1");
    bare.set("fs.s3a.path.style.access", "true");
    return bare;
  }

  private static MountRequests total(MetadataClient client) {
    return client.listMountStates().value().getMounts(0).getState().getBalance().getTotal();
  }

  private static Configuration s3a() {
    Configuration configuration = new Configuration();
    configuration.set(
        "fs.s3a.aws.credentials.provider",
        "org.apache.hadoop.fs.s3a.AnonymousAWSCredentialsProvider");
    configuration.set("fs.s3a.input.stream.type", "classic");
    configuration.set("fs.s3a.audit.enabled", "false");
    return configuration;
  }

  /** Plans a table as Spark 3 and Spark 4 do, and reads one file of each partition. */
  private static void query(URI table, Configuration configuration) throws Exception {
    try (FileSystem files = FileSystem.newInstance(table, configuration, "admin")) {
      Path top = new Path(table);
      assertThat(files.getFileStatus(top).isDirectory()).isTrue();
      assertThat(files.exists(new Path(top, "_SUCCESS"))).isFalse();
      for (FileStatus partition : files.listStatus(top)) {
        Path file = files.listStatus(partition.getPath())[0].getPath();
        assertThat(files.getFileStatus(file).getLen()).isEqualTo(1);
        try (InputStream in = files.open(file)) {
          assertThat(in.read()).isEqualTo(1);
        }
      }
      int listed = 0;
      for (RemoteIterator<LocatedFileStatus> all = files.listFiles(top, true);
          all.hasNext();
          all.next()) {
        listed++;
      }
      assertThat(listed).isEqualTo(PARTITIONS * FILES);
      assertThat(files.getContentSummary(top).getFileCount()).isEqualTo(listed);
    }
  }

  private void otherCauses(Shell shell) {
    bucket.write("other/a/file", new byte[] {1});
    shell.run("fs", "load-metadata", "-R", "-F", "/lake/other").succeeds();
    shell.run("fs", "mv", "/lake/other/a", "/lake/other/b").succeeds();
    shell.run("fs", "rm", "-R", "/lake/other/b").succeeds();
    shell.run("fs", "invalidate", "/lake/table/day=1/part-1").succeeds();
    shell.run("fs", "check-mount", "/lake").succeeds();
  }
}
