package io.cadastre.stores.clients;

import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.HdfsStoreFixture;
import io.cadastre.stores.PythonProcess;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs python/tests/differential on each store. The check python-differential runs more seeds. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Needs(Tool.PYTHON_ENV)
class PythonDifferentialTest {
  @TempDir Path directory;

  @Test
  void local() throws Exception {
    compare("file://" + Files.createDirectory(directory.resolve("store")), Map.of(), Map.of());
  }

  @Test
  void bucket() throws Exception {
    MemoryBucket bucket = new MemoryBucket(BucketMode.values());
    bucket.faults().limitTo(MemoryBucket.Request::isFromMaster);
    bucket.write("root/start", new byte[0]);
    try (MemoryS3 server = new MemoryS3(bucket)) {
      Map<String, String> options = server.options();
      for (String secret : List.of("s3.access.key.id", "s3.secret.key")) {
        options.put(
            secret, "file:" + Files.writeString(directory.resolve(secret), options.get(secret)));
      }
      compare(
          "s3://bucket/root",
          options,
          Map.of("FSSPEC_S3_ENDPOINT_URL", server.endpoint().toString()));
    }
  }

  @Test
  @EnabledIfSystemProperty(
      named = "junit.jupiter.extensions.autodetection.enabled",
      matches = "false",
      disabledReason =
          "Needs WebHDFS, which DisableWebHdfs turns off; scripts/check python-differential runs it")
  void hdfs() throws Exception {
    try (HdfsStoreFixture hdfs = new HdfsStoreFixture(directory.resolve("hdfs"))) {
      int port = hdfs.cluster().cluster().getNameNode().getHttpAddress().getPort();
      compare(hdfs.uri(), hdfs.options(), Map.of("WEBHDFS_PORT", Integer.toString(port)));
    }
  }

  private void compare(String uri, Map<String, String> options, Map<String, String> variables)
      throws Exception {
    List<String> command =
        List.of(
            Tool.PYTHON_ENV.path().toString(),
            "-m",
            "differential",
            "/first",
            "/second",
            "/disk",
            "--seed=" + Long.getLong("cadastre.differential.first", 1),
            "--seeds=" + Integer.getInteger("cadastre.differential.seeds", 5));
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("PYTHONPATH", "tests");
    try (TestMaster master =
        TestMaster.in(directory.resolve("master")).withInMemoryJournal().withHttp().start()) {
      MountOptions shared =
          MountOptions.DEFAULT.withWritable(true).withShared(true).withProperties(options);
      shared = uri.startsWith("s3:") ? shared.withMode(0755) : shared;
      master.client().mount("/first", uri, shared);
      master.client().mount("/second", uri, shared);
      Path disk = Files.createDirectory(directory.resolve("disk"));
      master.client().mount("/disk", "file://" + disk, MountOptions.DEFAULT.withWritable(true));
      System.out.println(PythonProcess.run(command, master, environment, directory.resolve("log")));
    }
  }
}
