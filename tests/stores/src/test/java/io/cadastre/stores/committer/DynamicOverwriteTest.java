package io.cadastre.stores.committer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A dynamic overwrite of three partitions, of which the second cannot be replaced. */
class DynamicOverwriteTest {
  private static final List<String> PARTITIONS = List.of("a=0/b=0", "a=1/b=0", "a=2/b=0");

  private static Lake lake;
  private static @TempDir java.nio.file.Path disk;

  private final String name = "t" + UUID.randomUUID();

  /** The table's prefix in the bucket, and its path. */
  private String key = "m/" + name;

  private String table = "/" + key;

  /** Each makes the cluster refuse the delete of the second partition. */
  enum Obstacle {
    CLOSED_PARENT("Permission denied"),
    CLOSED_PARTITION("Permission denied"),
    CLOSED_SUBDIRECTORY("Permission denied"),
    STICKY_PARENT("sticky"),
    STICKY_PARTITION("sticky"),
    SKIPPED_KEY("lacks entries"),
    EXCLUDED_KEY("is excluded"),
    MOUNT("a mount");

    final String reason;

    Obstacle(String reason) {
      this.reason = reason;
    }
  }

  @BeforeAll
  static void start(@TempDir java.nio.file.Path directory) {
    lake = new Lake(directory, "m/");
    lake.configuration.set("fs.cadastre.sync.interval", "1h");
    lake.configuration.setBoolean("fs.cadastre.allow.skipped", true);
    Map<String, String> options = new HashMap<>(lake.options());
    options.put("exclude", ".snapshot");
    MountOptions open = MountOptions.DEFAULT.withWritable(true).withMode(0777);
    lake.client().mount("/x", "s3://bucket/x", open.withProperties(options));
  }

  @AfterAll
  static void stop() throws IOException {
    lake.close();
  }

  @AfterEach
  void heal() {
    lake.s3.between((request, store) -> store.get());
  }

  private Driver job(Configuration configuration, String text) throws IOException {
    Driver job = new Driver(configuration, new Path("cadastre://" + table), Way.DYNAMIC_OVERWRITE);
    Driver.Task task = job.task(0, 0);
    for (String partition : PARTITIONS) {
      task.write(Map.of(partition + "/" + text, text));
    }
    task.commit();
    return job;
  }

  /** Writes the old table, and runs the tasks of the overwrite. */
  private Driver overwrite() throws IOException {
    job(lake.configuration, "old").commit(PARTITIONS);
    return job(lake.configuration, "new");
  }

  private List<String> files() {
    return lake.stored(key).keySet().stream().filter(file -> !file.endsWith("/")).toList();
  }

  private void giveAway(String path, int mode) {
    lake.client().setAttributes(path, AttributeChanges.NONE.owner("other").mode(mode));
  }

  private void place(Obstacle obstacle) throws IOException {
    String partition = table + "/a=1/b=0";
    switch (obstacle) {
      case CLOSED_PARENT -> giveAway(table + "/a=1", 0755);
      case CLOSED_PARTITION -> giveAway(partition, 0755);
      case CLOSED_SUBDIRECTORY ->
          lake.client()
              .createDirectory(partition + "/x/y", DirectoryOptions.DEFAULT.withParents(true));
      case STICKY_PARENT -> {
        giveAway(table + "/a=1", 01777);
        giveAway(partition, 0777);
      }
      case STICKY_PARTITION -> {
        giveAway(partition, 01777);
        giveAway(partition + "/old", 0666);
      }
      case SKIPPED_KEY -> lake.bucket.write(key + "/a=1/b=0//odd", "odd");
      case EXCLUDED_KEY -> lake.bucket.write(key + "/a=1/b=0/.snapshot/old", "old");
      case MOUNT ->
          lake.client()
              .mount(
                  partition + "/inner",
                  Files.createDirectory(disk.resolve(name)).toUri().toString(),
                  MountOptions.DEFAULT);
    }
  }

  private void useMountWithExclusions() {
    key = "x/" + name;
    table = "/" + key;
  }

  @ParameterizedTest
  @EnumSource
  void anObstacleFailsTheJobBeforeItsFirstDelete(Obstacle obstacle) throws Exception {
    if (obstacle == Obstacle.EXCLUDED_KEY) {
      useMountWithExclusions();
    }
    lake.asEngine(() -> {
      Driver job = overwrite();
      place(obstacle);
      List<String> old = files();

      assertThatThrownBy(() -> job.commit(PARTITIONS))
          .hasMessageContainingAll("has changed nothing", "replace a=1/b=0", obstacle.reason);
      job.abort();

      assertThat(files()).isEqualTo(old);
      assertThatThrownBy(() -> lake.files().delete(new Path(table + "/a=1/b=0"), true))
          .as("the check agrees with the cluster")
          .isInstanceOf(IOException.class);
    });
  }

  @Test
  void exclusionsAndAStickyBitThatProtectNothingAreNoObstacle() throws Exception {
    useMountWithExclusions();
    lake.asEngine(() -> {
      Driver job = overwrite();
      giveAway(table + "/a=1", 01777);
      lake.bucket.write(key + "/a=1/b=0/late", "late");

      job.commit(PARTITIONS);

      assertThat(files()).containsExactly("a=0/b=0/new", "a=1/b=0/new", "a=2/b=0/new");
    });
  }

  @Test
  void aStoreThatRefusesLaterGivesAnErrorWithTheReplacedPartitions() throws Exception {
    lake.asEngine(() -> {
      Driver job = overwrite();
      lake.s3.between((request, store) ->
          request.operation() == BucketOperation.COPY_OBJECT
                  && request.key().startsWith(key + "/a=1/")
              ? Answer.error(403, "AccessDenied")
              : store.get());

      assertThatThrownBy(() -> job.commit(PARTITIONS))
          .hasMessageContaining(
              "has replaced 1 of 3 partitions [a=0/b=0], and has stopped at %s/a=1/b=0,", table);
      job.abort();

      assertThat(files()).containsExactly("a=0/b=0/new", "a=2/b=0/old");
    });
  }

  /** A rename into the new directory would give a table with both rows, and report success. */
  @Test
  void aPartitionThatTheCacheHidesFailsTheDefaultCommitter() throws Exception {
    Configuration plain = new Configuration(lake.configuration);
    plain.unset(Lake.FACTORY);
    lake.asEngine(() -> {
      Driver job = job(plain, "new");
      lake.files().listStatus(new Path(table));
      lake.files().mkdirs(new Path(table + "/a=0"));
      lake.files().listStatus(new Path(table + "/a=0"));
      lake.bucket.write(key + "/a=0/b=0/other", "other");

      assertThatThrownBy(() -> job.commit(PARTITIONS)).hasMessageContaining("Failed to rename");
      job.abort();

      assertThat(files()).containsExactly("a=0/b=0/other");
    });
  }

  @Test
  void theCheckAlsoRunsOnAStoreThatGetsTheDefaultCommitter() throws Exception {
    java.nio.file.Path store = Files.createDirectory(disk.resolve("store"));
    lake.client().mount("/disk", store.toUri().toString(), MountOptions.DEFAULT.withWritable(true));
    table = "/disk/t";
    UserGroupInformation admin = UserGroupInformation.createRemoteUser("admin");
    Lake.as(
        admin,
        () -> {
          Driver job = overwrite();
          place(Obstacle.MOUNT);

          assertThatThrownBy(() -> job.commit(PARTITIONS)).hasMessageContaining("changed nothing");
          job.abort();
        });
    FileSystem.closeAllForUGI(admin);

    assertThat(PARTITIONS).allMatch(part -> Files.exists(store.resolve("t/" + part + "/old")));
  }
}
