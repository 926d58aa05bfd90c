package io.cadastre.stores.committer;

import static io.cadastre.ufs.s3.BucketOperation.COMPLETE_UPLOAD;
import static io.cadastre.ufs.s3.BucketOperation.COPY_OBJECT;
import static io.cadastre.ufs.s3.BucketOperation.PUT_OBJECT;
import static io.cadastre.ufs.s3.BucketOperation.UPLOAD_PART;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.hadoop.PendingJobs;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.mapreduce.Job;
import org.apache.hadoop.mapreduce.lib.input.FileInputFormat;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;
import org.apache.hadoop.security.UserGroupInformation;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs with Cadastre's committer, beside the default one, and with a fault at each step. */
class CommitterTest {
  private static final Map<String, String> FIRST = Map.of("day=0/a", "0a", "day=1 %ü/a", "1a");
  private static final Map<String, String> SECOND = Map.of("day=0/b", "0b", "empty", "");
  private static final Map<String, String> OLD = Map.of("day=0/old", "old");

  /** {@code -Dcadastre.committer.files=100000} runs the documented size. */
  private static final int MANY_FILES = Integer.getInteger("cadastre.committer.files", 1_100);

  private static Lake lake;
  private String table;

  @BeforeAll
  static void start(@TempDir java.nio.file.Path directory) {
    lake = new Lake(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    lake.close();
  }

  @BeforeEach
  void newTable() {
    table = "t" + UUID.randomUUID();
  }

  @AfterEach
  void leavesNothing() {
    heal();
    assertThat(lake.bucket.openUploads()).isEmpty();
    assertThat(lake.leftovers()).isZero();
  }

  private static void heal() {
    lake.s3.between((request, store) -> store.get());
  }

  private Driver driver() throws IOException {
    return new Driver(lake.configuration, "/m/" + table);
  }

  private static Configuration with(String key, String value) {
    Configuration changed = new Configuration(lake.configuration);
    changed.set(key, value);
    return changed;
  }

  private static Configuration defaultCommitter() {
    Configuration changed = new Configuration(lake.configuration);
    changed.unset(Lake.FACTORY);
    return changed;
  }

  /** Task 1 has an attempt that fails, one that dies, and two that commit. */
  private static void runTasks(Driver job) throws IOException {
    job.task(0, 0).write(FIRST).commit();
    job.task(1, 0).write(Map.of("day=0/b", "failed", "day=9/b", "failed")).abort();
    Driver.Task duplicate = job.task(1, 2).write(SECOND);
    job.task(1, 1).write(SECOND).commit();
    duplicate.commit();
    job.task(2, 0).commit();
  }

  private static Map<String, String> expected() {
    Map<String, String> files = new TreeMap<>(OLD);
    files.putAll(FIRST);
    files.putAll(SECOND);
    files.put("_SUCCESS", "");
    return files;
  }

  private void newTableWithOldFile() throws IOException {
    newTable();
    try (OutputStream out = lake.files().create(new Path("/m/" + table + "/day=0/old"))) {
      out.write("old".getBytes(UTF_8));
    }
  }

  private void assertListingEqualsBucket() throws IOException {
    assertThat(lake.listed(table).keySet()).isEqualTo(lake.stored(table).keySet());
  }

  @ParameterizedTest
  @ValueSource(strings = {"022", "077"})
  void theOutputEqualsThatOfTheDefaultCommitter(String umask) throws Exception {
    lake.asEngine(() -> {
      Map<String, List<Object>> results = new HashMap<>();
      for (Configuration settings :
          List.of(defaultCommitter(), new Configuration(lake.configuration))) {
        settings.set(FsPermission.UMASK_LABEL, umask);
        settings.setBoolean("fs.cadastre.impl.disable.cache", true);
        newTableWithOldFile();
        Driver job = new Driver(settings, "/m/" + table);
        runTasks(job);
        job.commit();
        results.put(table, List.of(lake.stored(table), lake.listed(table)));
      }
      assertThat(lake.stored(table)).isEqualTo(expected());
      assertThat(results.values()).containsOnly(results.get(table));
    });
  }

  @ParameterizedTest
  @ValueSource(strings = {"022", "077"})
  void aJobAppendsToPartitionsThatAnotherProgramHasCreatedBehindACache(String umask)
      throws Exception {
    Configuration caching = with("fs.cadastre.sync.interval", "1h");
    caching.set(FsPermission.UMASK_LABEL, umask);
    caching.setBoolean("fs.cadastre.impl.disable.cache", true);
    lake.asEngine(() -> {
      newTableWithOldFile();
      lake.listed(table);
      for (String partition : List.of("day=1", "day=2/hour=0")) {
        lake.bucket.write(table + "/" + partition + "/other", "other");
      }
      Driver job = new Driver(caching, "/m/" + table);
      job.task(0, 0).write(Map.of("day=1/a", "a", "day=2/hour=1/a", "a")).commit();
      job.commit();
    });

    assertThat(lake.stored(table))
        .containsOnlyKeys(
            "_SUCCESS",
            "day=0/old",
            "day=1/a",
            "day=1/other",
            "day=2/hour=0/other",
            "day=2/hour=1/a");
  }

  @Test
  void newPartitionsGetTheModeOfTheUmask() throws Exception {
    lake.asEngine(() -> {
      newTableWithOldFile();
      Driver job = new Driver(with(FsPermission.UMASK_LABEL, "077"), "/m/" + table);
      job.task(0, 0).write(Map.of("day=0/a", "a", "day=1/hour=1/a", "a")).commit();
      job.commit();
    });

    assertThat(List.of("day=0", "day=1", "day=1/hour=1"))
        .map(name -> lake.client().getStatus("/m/" + table + "/" + name).value().getMode())
        .containsExactly(0755, 0700, 0700);
    assertThat(lake.stored(table).keySet()).noneMatch(key -> key.endsWith("/"));
  }

  @Test
  void theCommandSkipsStrayEntriesAndTheJobsOfOtherUsers() throws Exception {
    lake.client().createDirectory("/.commits/notes", DirectoryOptions.DEFAULT);
    lake.client()
        .setAttributes("/.commits/notes", AttributeChanges.NONE.xattr("user.a", ByteString.EMPTY));
    lake.asEngine(() -> driver().task(0, 0).write(FIRST).commit());
    UserGroupInformation other = UserGroupInformation.createRemoteUser("other");

    Lake.as(
        other,
        () -> {
          assertThat(lake.pendingJobs("list")).startsWith("0").doesNotContain(table);
          assertThat(lake.pendingJobs("abort", "--idle", "0s")).isEqualTo("0\n");
        });
    lake.asEngine(() -> assertThat(lake.pendingJobs("abort", "--idle", "0s")).startsWith("0"));

    FileSystem.closeAllForUGI(other);
    lake.client().delete("/.commits/notes", DeleteOptions.DEFAULT);
  }

  /** Another server can have a bucket of the same name, and confirm the abort of any upload. */
  @Test
  void theCommandKeepsAJobThatHasUsedAnotherEndpoint() throws Exception {
    lake.asEngine(() -> driver().task(0, 0).write(FIRST).commit());
    UserGroupInformation admin = UserGroupInformation.createRemoteUser("admin");

    try (MemoryS3 other = new MemoryS3(new MemoryBucket())) {
      PendingJobs command = new PendingJobs();
      command.setConf(with("fs.s3a.endpoint", other.endpoint().toString()));
      Lake.as(
          admin,
          () -> assertThat(command.run(new String[] {"abort", "--idle", "0s"})).isEqualTo(1));
      FileSystem.closeAllForUGI(admin);
    }

    lake.asEngine(() -> assertThat(lake.pendingJobs("abort", "--idle", "0s")).startsWith("0"));
  }

  @Test
  void nothingIsVisibleBeforeTheCommitWhichCopiesNothingAndEndsWithTheMarker() throws Exception {
    lake.asEngine(() -> {
      newTableWithOldFile();
      List<Request> writes = new CopyOnWriteArrayList<>();
      lake.s3.between((request, store) -> {
        if (Set.of(COMPLETE_UPLOAD, PUT_OBJECT, COPY_OBJECT).contains(request.operation())) {
          writes.add(request);
        }
        return store.get();
      });
      Driver job = driver();
      runTasks(job);
      assertThat(lake.stored(table)).isEqualTo(OLD);
      assertListingEqualsBucket();

      job.commit();

      assertThat(writes)
          .extracting(Request::operation)
          .containsExactly(
              COMPLETE_UPLOAD, COMPLETE_UPLOAD, COMPLETE_UPLOAD, COMPLETE_UPLOAD, PUT_OBJECT);
      assertThat(writes.get(4).key()).isEqualTo(table + "/_SUCCESS");
    });
  }

  @Test
  void anAttemptThatCommitsAgainKeepsItsFiles() throws Exception {
    lake.asEngine(() -> {
      Driver job = driver();
      job.task(0, 0).write(Map.of("lost", "lost")).commit();
      Driver.Task task = job.task(0, 1).write(Map.of("a", "a"));
      task.commit();
      task.commit();
      job.task(0, 1).commit();
      task.pathOf("");
      task.commit();
      job.commit();

      assertThat(lake.stored(table)).containsOnlyKeys("a", "_SUCCESS");
    });
  }

  /**
   * Without the fix of SPARK-48484, all attempts of a task have the number 0 in a write of
   * DataSource V2.
   */
  @Test
  void anAttemptWithTheIdOfAnEmptyOneDoesNotSucceedWithoutItsFiles() throws Exception {
    lake.asEngine(() -> {
      Driver job = driver();
      job.task(0, 0).commit();
      Driver.Task second = job.task(0, 0).write(Map.of("a", "a"));

      assertThatThrownBy(second::commit).hasMessageContaining("Another attempt");
      second.abort();
      job.abort();
    });
  }

  @Test
  void tasksWithoutTheUuidFindTheirOwnJobAmongThoseOfATable() throws Exception {
    lake.asEngine(() -> {
      Path output = new Path("cadastre:///m/" + table);
      Driver aborted = new Driver(lake.configuration, output, Way.RDD_DATASET);
      Driver committed = new Driver(lake.configuration, output, Way.RDD_DATASET);
      aborted.task(0, 0).write(Map.of("aborted", "")).commit();
      committed.task(0, 0).write(Map.of("committed", "")).commit();
      committed.commit();
      aborted.abort();

      assertThat(lake.stored(table)).containsOnlyKeys("committed", "_SUCCESS");
    });
  }

  @Test
  void aPrivateFileIsCheckedAgainstTheUmaskOfItsOwnJob() throws Exception {
    lake.asEngine(() -> {
      for (String umask : List.of("077", "022", "077")) {
        Driver job = new Driver(with(FsPermission.UMASK_LABEL, umask), "/m/" + table);
        Driver.Task task = job.task(0, 0).write(Map.of("usual", ""));
        Path file = task.pathOf("private");
        FileSystem work = file.getFileSystem(lake.configuration);

        Throwable refusal =
            catchThrowable(() ->
                work.create(file, new FsPermission("600"), false, 1, (short) 1, 1, null).close());

        assertThat(refusal != null).as(umask).isEqualTo(umask.equals("022"));
        task.abort();
        job.abort();
      }
    });
  }

  @Test
  void anAttemptThatOutlivesItsJobAddsNothing() throws Exception {
    lake.asEngine(() -> {
      Driver job = driver();
      Driver.Task late = job.task(0, 0);
      late.pathOf("late");
      job.task(0, 1).write(Map.of("a", "a")).commit();
      job.commit();

      assertThatThrownBy(() -> late.write(Map.of("late", "late")).commit())
          .hasMessageContaining("has ended");
      late.abort();
      assertThat(lake.stored(table)).containsOnlyKeys("a", "_SUCCESS");
    });
  }

  @Test
  void twoJobsShareATableAndOneIsAborted() throws Exception {
    lake.asEngine(() -> {
      List<Driver> jobs = List.of(driver(), driver(), driver());
      for (int i = 0; i < jobs.size(); i++) {
        jobs.get(i).task(0, 0).write(Map.of("day=0/job" + i, "rows")).commit();
      }
      jobs.get(0).commit();
      jobs.get(1).abort();
      jobs.get(2).commit();

      assertThat(lake.stored(table)).containsOnlyKeys("day=0/job0", "day=0/job2", "_SUCCESS");
      assertListingEqualsBucket();
    });
  }

  /**
   * Runs the action at the engine's nth request that is not the start of an upload; the manual
   * describes that gap. Returns whether it has run.
   */
  private static AtomicBoolean atRequest(int n, Supplier<Answer> action, boolean all) {
    AtomicInteger count = new AtomicInteger();
    AtomicBoolean reached = new AtomicBoolean();
    lake.s3.between((request, store) -> {
      if (request.isFromMaster() || request.operation() == BucketOperation.CREATE_UPLOAD) {
        return store.get();
      }
      int number = count.incrementAndGet();
      if (number < n || (number > n && !all)) {
        return store.get();
      }
      reached.set(true);
      Answer own = number == n ? store.get() : null;
      Answer instead = action.get();
      return instead == null ? own : instead;
    });
    return reached;
  }

  /** From some request on, the bucket refuses the engine, and nobody aborts the job. */
  @Test
  void aDriverThatDiesAtAnyStepLeavesTheOldDataAndTheCommandCleansUp() throws Exception {
    lake.asEngine(() -> {
      for (int step = 1; ; step++) {
        newTableWithOldFile();
        AtomicBoolean died = atRequest(step, () -> Answer.error(403, "AccessDenied"), true);
        boolean committing = false;
        Driver job = driver();
        try {
          runTasks(job);
          committing = true;
          job.commit();
        } catch (IOException e) {
          assertThat(died).as("%s", e).isTrue();
          job.task(0, 0).abort();
          job.task(1, 1).abort();
          job.task(1, 2).abort();
        }
        heal();

        assertThat(lake.pendingJobs("abort", "--idle", "0s")).startsWith("0");

        Map<String, String> stored = lake.stored(table);
        if (!committing) {
          assertThat(stored).isEqualTo(OLD);
        } else if (stored.containsKey("_SUCCESS")) {
          assertThat(stored).isEqualTo(expected());
        }
        assertThat(expected()).containsAllEntriesOf(stored);
        assertThat(stored).containsAllEntriesOf(OLD);
        assertListingEqualsBucket();
        leavesNothing();
        if (!died.get()) {
          assertThat(step).isGreaterThan(10);
          return;
        }
      }
    });
  }

  /** One request takes effect, and fails. The engine repeats a failed task. */
  @Test
  void aTaskThatFailsAtAnyStepIsReplacedByItsNextAttempt() throws Exception {
    lake.asEngine(() -> {
      for (int step = 1; step <= FIRST.size(); step++) {
        newTable();
        Driver job = driver();
        atRequest(step, () -> Answer.error(403, "AccessDenied"), false);
        Driver.Task failing = job.task(0, 0);
        assertThatThrownBy(() -> failing.write(FIRST).commit()).isInstanceOf(IOException.class);
        failing.abort();
        job.task(0, 1).write(FIRST).commit();
        job.commit();

        assertThat(lake.stored(table)).containsAllEntriesOf(FIRST).hasSize(FIRST.size() + 1);
      }
    });
  }

  @Test
  void theJobSurvivesALeaderThatIsKilledAtAnyStep() throws Exception {
    lake.asEngine(() -> {
      AtomicBoolean killed = new AtomicBoolean(true);
      for (int step = 1; killed.get(); step++) {
        newTableWithOldFile();
        killed =
            atRequest(
                step,
                () -> {
                  lake.master.kill();
                  lake.master.start();
                  return null;
                },
                false);
        Driver job = driver();
        runTasks(job);
        job.commit();

        assertThat(lake.stored(table)).isEqualTo(expected());
        assertListingEqualsBucket();
        leavesNothing();
      }
    });
  }

  @Test
  void aCompletionWhoseResponseIsLostSucceeds() throws Exception {
    Set<String> completed = ConcurrentHashMap.newKeySet();
    lake.s3.between((request, store) -> {
      if (request.operation() != COMPLETE_UPLOAD) {
        return store.get();
      }
      if (!completed.add(request.key())) {
        return Answer.error(404, "NoSuchUpload");
      }
      Answer done = store.get();
      return done.status() == 200 ? Answer.error(500, "InternalError") : done;
    });
    lake.asEngine(() -> {
      newTableWithOldFile();
      Driver job = driver();
      runTasks(job);
      job.commit();

      assertThat(lake.stored(table)).isEqualTo(expected());
    });
  }

  /** The old object has the same name and size, and so must not be taken for the upload. */
  @Test
  void anUploadThatAnotherProgramHasAbortedFailsTheJob() throws Exception {
    lake.asEngine(() -> {
      newTableWithOldFile();
      Driver job = driver();
      job.task(0, 0).write(Map.of("day=0/old", "new")).commit();
      lake.s3.between((request, store) ->
          request.operation() == COMPLETE_UPLOAD ? Answer.error(404, "NoSuchUpload") : store.get());

      assertThatThrownBy(job::commit).hasMessageContaining("may have aborted it");
      job.abort();

      assertThat(lake.stored(table)).isEqualTo(OLD);
    });
  }

  @Test
  void aRefusedPathOrADuplicateFailsTheJobBeforeAnyFileAppears() throws Exception {
    lake.asEngine(() -> {
      newTableWithOldFile();
      lake.client().createDirectory("/m/" + table + "/z", DirectoryOptions.DEFAULT);
      for (String name : List.of("z/closed", "a")) {
        Driver job = driver();
        job.task(0, 0).write(Map.of("a", "a")).commit();
        job.task(1, 0).write(Map.of(name, "other")).commit();

        assertThatThrownBy(job::commit).hasMessageMatching("(Permission denied|Two tasks).*");
        job.abort();

        assertThat(lake.stored(table)).containsOnlyKeys("day=0/old", "z/");
      }
    });
  }

  @Test
  void aLargeFileIsUploadedInFewPartsAtATime() throws Exception {
    byte[] part = new byte[5 << 20];
    new Random(1).nextBytes(part);
    AtomicInteger inFlight = new AtomicInteger();
    AtomicBoolean released = new AtomicBoolean();
    Thread writer = Thread.currentThread();
    AtomicInteger most = new AtomicInteger();
    lake.s3.between((request, store) -> {
      if (request.operation() == UPLOAD_PART && !released.get()) {
        most.set(inFlight.incrementAndGet());
        await()
            .until(() ->
                inFlight.get() >= 4
                    && (released.get() || writer.getState() == Thread.State.WAITING));
        released.set(true);
      }
      return store.get();
    });
    lake.asEngine(() -> {
      Driver job = driver();
      Driver.Task task = job.task(0, 0);
      try (OutputStream out = task.create("large")) {
        for (int i = 0; i < 7; i++) {
          out.write(i);
          out.write(part, 1, part.length - 1);
        }
        assertThat(released).as("the writer has waited for the store").isTrue();
      }
      assertThat(
              task.pathOf("large")
                  .getFileSystem(lake.configuration)
                  .getFileStatus(task.pathOf("large"))
                  .getLen())
          .isEqualTo(7L * part.length);
      task.commit();
      job.commit();
    });

    assertThat(most).hasValue(4);
    byte[] stored = lake.bucket.object(table + "/large").orElseThrow().bytes();
    assertThat(stored.length).isEqualTo(7 * part.length);
    for (int i = 0; i < 7; i++) {
      part[0] = (byte) i;
      assertThat(
              Arrays.mismatch(stored, i * part.length, (i + 1) * part.length, part, 0, part.length))
          .isEqualTo(-1);
    }
  }

  /** Random names make the manifest longer than the extended attributes of one entry. */
  @Test
  void oneTaskWritesMoreFilesThanABatchHolds() throws Exception {
    Map<String, String> files = new TreeMap<>();
    for (int i = 0; i < MANY_FILES; i++) {
      files.put(
          "day=" + i % 100 + "/" + UUID.randomUUID() + UUID.randomUUID() + UUID.randomUUID(),
          "" + i);
    }
    lake.asEngine(() -> {
      Driver job = driver();
      job.task(0, 0).write(files).commit();
      assertThat(lake.files().globStatus(new Path("/.commits/*/more.*"))).isNotEmpty();
      job.commit();

      files.put("_SUCCESS", "");
      assertThat(lake.stored(table)).isEqualTo(files);
      assertListingEqualsBucket();
    });
  }

  @Test
  void aTaskSeesItsWorkDirectoryAndIsToldWhatItCannotDo() throws Exception {
    lake.asEngine(() -> {
      Driver job = driver();
      Driver.Task task = job.task(0, 0).write(Map.of("p/kept", "kept", "q/deleted", "deleted"));
      FileSystem work = task.pathOf("").getFileSystem(lake.configuration);
      assertThat(work.listStatus(task.pathOf("")))
          .extracting(entry -> entry.getPath().getName())
          .containsExactly("p", "q");
      assertThatThrownBy(() -> work.rename(task.pathOf("p"), task.pathOf("r")))
          .hasMessageContaining("cannot rename");
      assertThatThrownBy(
              () -> FileSystem.create(work, task.pathOf("private"), new FsPermission("600")))
          .hasMessageContaining("mode");
      work.delete(task.pathOf("private"), false);
      work.delete(task.pathOf("q/deleted"), false);
      OutputStream open = task.create("open");
      assertThatThrownBy(task::commit).hasMessageContaining("has not written and closed");
      open.close();
      task.commit();
      job.commit();

      assertThat(lake.stored(table)).containsOnlyKeys("_SUCCESS", "open", "p/kept", "q/");
    });
  }

  @Test
  void theCommandListsARunningJobWhichFailsOnceItIsAborted() throws Exception {
    lake.asEngine(() -> {
      Driver job = driver();
      job.task(0, 0).write(FIRST).commit();
      assertThat(lake.pendingJobs("abort", "--idle", "1h")).isEqualTo("0\n");
      String[] row = lake.pendingJobs("list").split("\n", -1)[2].split("\t", -1);
      assertThat(row).contains("running", "engine", "/m/" + table);
      assertThat(lake.pendingJobs("abort", "other")).startsWith("1");
      assertThat(lake.pendingJobs("abort", "--idle")).startsWith("2");

      assertThat(lake.pendingJobs("abort", row[0]))
          .isEqualTo("0\n" + row[0] + ": aborted; it had started 2 uploads\n");

      assertThatThrownBy(job::commit).hasMessageContaining("was aborted");
      assertThat(lake.stored(table)).isEmpty();
    });
  }

  @Test
  void wrongSettingsAndMissingRightsFailTheSetupAndNameTheRemedy() throws Exception {
    lake.client().createDirectory("/m/" + table, DirectoryOptions.DEFAULT);
    lake.asEngine(() -> {
      assertThatThrownBy(this::driver).hasMessageContaining("Permission denied");
      lake.client().setAttributes("/m/" + table, AttributeChanges.NONE.owner("engine"));
      Map.of(
              "/other",
              "mkdir -p -m 1777 /other",
              "/m/state",
              "outside all mounts",
              "state",
              "such as /.commits")
          .forEach((directory, remedy) ->
              assertThatThrownBy(() ->
                      new Driver(with("fs.cadastre.committer.directory", directory), "/m/" + table))
                  .hasMessageContaining(remedy));
      assertThatThrownBy(
              () -> new Driver(with("fs.cadastre.committer.part.size", "4 MB"), "/m/" + table))
          .hasMessageContaining("from 5M to 1G");
      new Driver(with("fs.cadastre.committer.part.size", "64 MiB"), "/m/" + table).abort();
    });
  }

  @Test
  void anotherStoreGetsTheDefaultCommitter(@TempDir java.nio.file.Path disk) throws Exception {
    lake.client().mount("/disk", disk.toUri().toString(), MountOptions.DEFAULT.withWritable(true));
    Lake.as(
        UserGroupInformation.createRemoteUser("admin"),
        () -> {
          Driver job = new Driver(lake.configuration, "/disk/t");
          job.task(0, 0).write(Map.of("a", "rows")).commit();
          assertThat(disk.resolve("t/_temporary")).exists();
          job.commit();
        });

    assertThat(disk.resolve("t/a")).hasContent("rows");
    lake.client().unmount("/disk");
  }

  @Test
  void aMapReduceJobCommitsItsReducers(@TempDir java.nio.file.Path disk) throws Exception {
    Files.writeString(disk.resolve("in"), "a\nb\nc\n");
    Set<BucketOperation> sent = ConcurrentHashMap.newKeySet();
    lake.s3.between((request, store) -> {
      sent.add(request.operation());
      return store.get();
    });
    lake.asEngineProcess(() -> {
      Job job = Job.getInstance(with("mapreduce.client.completion.pollinterval", "50"));
      job.getConfiguration()
          .set("mapreduce.jobtracker.staging.root.dir", disk.resolve("staging").toString());
      job.setNumReduceTasks(2);
      FileInputFormat.addInputPath(job, new Path(disk.resolve("in").toUri()));
      FileOutputFormat.setOutputPath(job, new Path("cadastre:///m/" + table));

      assertThat(job.waitForCompletion(false)).isTrue();
    });

    assertThat(lake.stored(table))
        .isEqualTo(
            Map.of("part-r-00000", "0\ta\n2\tb\n4\tc\n", "part-r-00001", "", "_SUCCESS", ""));
    assertThat(sent).contains(COMPLETE_UPLOAD).doesNotContain(COPY_OBJECT);
  }
}
