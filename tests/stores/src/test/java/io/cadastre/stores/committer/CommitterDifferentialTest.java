package io.cadastre.stores.committer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.AttributeChanges;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.mapreduce.lib.output.FileOutputCommitter;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a random job with Cadastre's committer on a bucket, and with Hadoop's default committer on a
 * disk. The tables must be equal. A job may fail only for a reason that the test has created, and
 * must then leave the old table.
 */
class CommitterDifferentialTest {
  private static final AtomicInteger TABLES = new AtomicInteger();

  /** Hadoop caches a file system, with its sync interval, for each of these objects. */
  private static final UserGroupInformation EXACT = UserGroupInformation.createRemoteUser("engine");

  private static final UserGroupInformation CACHED =
      UserGroupInformation.createRemoteUser("engine");

  private static Lake lake;
  private static HttpFaultProxy proxy;
  private static Configuration ofOracle;

  private final String table = "t" + TABLES.incrementAndGet();
  private final List<String> history = new ArrayList<>();
  private final Configuration configuration = new Configuration(lake.configuration);
  private Random random;
  private @TempDir java.nio.file.Path disk;

  /** The local file system, without a process for each {@code chmod}. */
  public static final class Disk extends RawLocalFileSystem {
    @Override
    public void setPermission(Path path, FsPermission permission) {}
  }

  @BeforeAll
  static void start(@TempDir java.nio.file.Path directory) {
    lake = new Lake(directory);
    URI master = lake.master.httpAddress();
    proxy = new HttpFaultProxy(new InetSocketAddress(master.getHost(), master.getPort()));
    lake.configuration.set("fs.cadastre.masters", proxy.endpoint().toString());
    ofOracle = new Configuration(false);
    ofOracle.setClass("fs.file.impl", Disk.class, FileSystem.class);
    ofOracle.setBoolean("fs.file.impl.disable.cache", true);
    // Spark's choice. Version 2 publishes the files of each attempt that commits.
    ofOracle.setInt(FileOutputCommitter.FILEOUTPUTCOMMITTER_ALGORITHM_VERSION, 1);
  }

  @AfterAll
  static void stop() throws IOException {
    FileSystem.closeAllForUGI(EXACT);
    FileSystem.closeAllForUGI(CACHED);
    proxy.close();
    lake.close();
  }

  @SeededTest({1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
  void theTableEqualsThatOfTheDefaultCommitter(long seed) throws Exception {
    // The first numbers of Random are alike for neighboring seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
    Way way = random.nextInt(3) == 0 ? Way.DYNAMIC_OVERWRITE : oneOf(List.of(Way.values()));
    boolean cached = random.nextBoolean();
    if (cached) {
      configuration.set("fs.cadastre.sync.interval", "1h");
    }
    history.add(way + (cached ? " behind a cache" : ""));
    long leftovers = lake.leftovers();
    try {
      Lake.as(cached ? CACHED : EXACT, () -> compare(way));
    } catch (Exception | AssertionError e) {
      throw new AssertionError(e + "\nafter\n  " + String.join("\n  ", history), e);
    } finally {
      proxy.clear();
      lake.s3.between((request, store) -> store.get());
      lake.bucket.faults().disable(BucketMode.NEW_ETAGS);
    }
    assertThat(lake.bucket.openUploads()).noneMatch(key -> key.startsWith(table + "/"));
    assertThat(lake.leftovers()).isEqualTo(leftovers);
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Driver ours(Way way) throws IOException {
    return new Driver(configuration, new Path("cadastre:///m/" + table), way);
  }

  private void compare(Way way) throws IOException {
    writeOldTable();
    if (way == Way.BROKEN_DYNAMIC_OVERWRITE) {
      assertThatThrownBy(() -> ours(way)).hasMessageContaining("SPARK-56588");
      assertThat(stored()).isEqualTo(onDisk());
      return;
    }
    writeOutside();
    loseResponses();
    Driver ours = ours(way);
    Driver oracle = new Driver(ofOracle, new Path(disk.resolve(table).toUri().getPath()), way);
    if (way == Way.MAP_REDUCE && random.nextBoolean()) {
      Scheduler first = new Scheduler(random, history, ours, oracle);
      first.runTasks();
      history.add("the application restarts");
      ours.restart();
      oracle.restart();
      first.finishLateAttempts();
    }
    Scheduler scheduler = new Scheduler(random, history, ours, oracle);
    Set<String> partitions = scheduler.runTasks();
    writeOutside();
    if (isStopped(ours, partitions)) {
      ours.abort();
      oracle.abort();
    } else {
      history.add("the job commits " + partitions);
      ours.commit(partitions);
      oracle.commit(partitions);
    }
    scheduler.finishLateAttempts();

    assertThat(stored()).isEqualTo(onDisk());
  }

  /** Whether the engine cancels the job, or its commit has met a partition of another user. */
  private boolean isStopped(Driver ours, Set<String> partitions) {
    if (random.nextInt(10) == 0) {
      history.add("the job is cancelled");
      return true;
    }
    String closed = oneOf(Scheduler.PARTITIONS);
    if (random.nextInt(3) > 0
        || !partitions.contains(closed)
        || !stored().containsKey(closed + "/old")) {
      return false;
    }
    history.add(closed + " is closed before the commit of " + partitions);
    lake.client().setAttributes("/m/" + table + "/" + closed, AttributeChanges.NONE.owner("other"));
    assertThatThrownBy(() -> ours.commit(partitions)).hasMessageContaining("Permission denied");
    return true;
  }

  private void writeOldTable() throws IOException {
    FileSystem files = FileSystem.get(URI.create("cadastre:///"), configuration);
    files.mkdirs(new Path("/m/" + table));
    for (String partition : Scheduler.PARTITIONS) {
      if (random.nextBoolean()) {
        history.add("the table has " + partition);
        try (OutputStream out = files.create(new Path("/m/" + table + "/" + partition + "/old"))) {
          out.write("old".getBytes(StandardCharsets.UTF_8));
        }
        writeOnDisk(partition + "/old", "old");
      }
    }
    lake.listed(table);
  }

  /** Another program adds a file, a partition, or a file with a name that a task also writes. */
  private void writeOutside() throws IOException {
    while (random.nextInt(5) < 2) {
      String name = oneOf(Scheduler.PARTITIONS) + "/" + oneOf(List.of("late", "old", "part-0"));
      history.add("another program writes " + name);
      lake.bucket.write(table + "/" + name, "outside " + history.size());
      writeOnDisk(name, "outside " + history.size());
    }
  }

  /** The manual describes what the lost response to the start of an upload leaves. */
  private void loseResponses() {
    if (random.nextBoolean()) {
      history.add("the bucket encrypts with KMS");
      lake.bucket.faults().enable(BucketMode.NEW_ETAGS);
    }
    if (random.nextInt(3) == 0) {
      BucketOperation lost =
          oneOf(
              List.of(
                  BucketOperation.UPLOAD_PART,
                  BucketOperation.COMPLETE_UPLOAD,
                  BucketOperation.ABORT_UPLOAD,
                  BucketOperation.PUT_OBJECT));
      history.add("the first response to each " + lost + " is lost");
      Set<String> seen = ConcurrentHashMap.newKeySet();
      lake.s3.between((request, store) -> {
        Answer answer = store.get();
        boolean hit = request.operation() == lost && !request.isFromMaster();
        return hit && seen.add(request.key() + request.query()) ? null : answer;
      });
    }
    if (random.nextInt(3) == 0) {
      String route = oneOf(List.of("create", "create", "rename", "delete", "batch/complete"));
      AtomicInteger before = new AtomicInteger(route.equals("create") ? random.nextInt(6) : 0);
      history.add("a response to " + route + " is lost, after " + before);
      proxy
          .on(request -> request.target().equals("/v1/" + route) && before.getAndDecrement() == 0)
          .loseAnswer();
    }
  }

  private void writeOnDisk(String name, String text) throws IOException {
    Files.createDirectories(disk.resolve(table).resolve(name).getParent());
    Files.writeString(disk.resolve(table).resolve(name), text);
  }

  private Map<String, String> stored() {
    Map<String, String> files = lake.stored(table);
    files.keySet().removeIf(key -> key.endsWith("/") && !key.startsWith("."));
    return files;
  }

  private Map<String, String> onDisk() throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<java.nio.file.Path> all = Files.walk(disk)) {
      for (java.nio.file.Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(disk.resolve(table).relativize(file).toString(), Files.readString(file));
      }
    }
    return files;
  }
}
