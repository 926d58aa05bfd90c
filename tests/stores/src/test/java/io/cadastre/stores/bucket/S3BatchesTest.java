package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that change many files of a bucket: their requests, refusals and interruptions. */
class S3BatchesTest extends AbstractMountedBucketTest {
  private static final List<String> KEYS =
      IntStream.range(100, 300).mapToObj(i -> "d/" + i).toList();
  private static final List<String> PATHS = KEYS.stream().map(key -> "/m/" + key).toList();

  private final List<BucketOperation> requests = new CopyOnWriteArrayList<>();

  @Test
  void uploadsAreCheckedAndRecordedWithOneListingEach() {
    start("d/100");
    recordRequests();

    client.beginUploads(PATHS);
    KEYS.forEach(key -> write(key, "uploaded"));
    client.commitUploads(PATHS);

    assertThat(requests).hasSizeLessThanOrEqualTo(4).containsOnly(BucketOperation.LIST_OBJECTS);
    assertThat(client.count("/m/d").value().getBytes()).isEqualTo(8L * KEYS.size());
  }

  /** No page holds all keys that begin like the batch, so the lookup must divide it. */
  @Test
  void aDirectoryInTheWayIsFoundAmongManyOtherKeys() {
    start("d/first");
    IntStream.range(0, 2_500).forEach(i -> write("d/0" + i, ""));
    write("d/299/hidden", "");

    assertThat(failure(() -> client.beginUploads(concat(PATHS, "/m/d/0"))).code())
        .isIn(ErrorCode.ALREADY_EXISTS, ErrorCode.NOT_A_FILE);
    client.beginUploads(concat(PATHS.subList(0, 199), "/m/d/0"));
  }

  @Test
  void aMissingObjectFailsTheWholeCommit() {
    start("other");
    client.beginUploads(PATHS);
    KEYS.stream().skip(1).forEach(key -> write(key, key));

    assertThat(failure(() -> client.commitUploads(PATHS)).code()).isEqualTo(ErrorCode.FILE_STATE);
  }

  @Test
  void filesAreDeletedWithOneRequestAndTheirDirectoryStays() {
    master.caching();
    start(KEYS.toArray(String[]::new));
    recordRequests();

    client.deleteFiles(PATHS);

    assertThat(requests)
        .hasSizeLessThanOrEqualTo(5)
        .containsOnlyOnce(BucketOperation.DELETE_OBJECTS);
    assertThat(bucket.objects("").keySet()).containsExactly("d/");
    assertThat(client.getStatus("/m/d").value().getChildCount()).isZero();
  }

  @Test
  void aFileThatAnotherProgramHasReplacedStopsTheDelete() {
    start(KEYS.toArray(String[]::new));
    write("d/200", "newer");

    assertThat(failure(() -> client.deleteFiles(PATHS)).code()).isEqualTo(ErrorCode.INODE_CHANGED);
    assertThat(files()).isEqualTo(KEYS);
  }

  @Test
  void theMarkersOfManyDirectoriesAreCreatedConcurrentlyAndBeforeTheLastComparison() {
    start("a/f", "b/f", "c/f");
    CountDownLatch sent = new CountDownLatch(3);
    s3.between((request, store) -> {
      if (request.operation() == BucketOperation.PUT_OBJECT) {
        sent.countDown();
        await().until(() -> sent.getCount() == 0);
        write("c/f", "newer");
      }
      return store.get();
    });

    assertThat(failure(() -> client.deleteFiles(List.of("/m/a/f", "/m/b/f", "/m/c/f"))).code())
        .isEqualTo(ErrorCode.INODE_CHANGED);
    assertThat(files()).containsExactly("a/f", "b/f", "c/f");
  }

  @Test
  void aFileThatIsReplacedAtTheLastMomentStays() {
    start(KEYS.toArray(String[]::new));
    beforeFirst(BucketOperation.DELETE_OBJECTS, () -> write("d/200", "newer"));

    assertThat(failure(() -> client.deleteFiles(PATHS)).code())
        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(files()).containsExactly("d/200");
    assertThat(client.count("/m").value().getBytes()).isEqualTo("newer".length());
  }

  @Test
  void oneForbiddenPathRefusesTheBatch() {
    start("open/a", "closed/b");
    client.setAttributes("/m/open", AttributeChanges.NONE.mode(0777));
    client.setAttributes("/m/closed", AttributeChanges.NONE.mode(0755));
    MetadataClient alice = client.withCaller(new CallerIdentity("alice", List.of()));
    List<String> both = List.of("/m/open/a", "/m/closed/b");

    for (Runnable call :
        List.<Runnable>of(
            () -> alice.deleteFiles(both),
            () -> alice.beginUploads(both),
            () -> alice.commitUploads(both))) {
      assertThat(failure(call).code()).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }
    assertThat(files()).containsExactly("closed/b", "open/a");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 70, 200})
  void aNewLeaderCompletesADeleteOfWhichTheStoreHasMadeAPart(int deleted) throws Exception {
    master.withRatis().with("cadastre.master.ufs.deadline", "2s");
    start(KEYS.toArray(String[]::new));
    AtomicBoolean outage = new AtomicBoolean();
    s3.between((request, store) -> {
      if (request.operation() == BucketOperation.DELETE_OBJECTS && !outage.get()) {
        KEYS.stream().limit(deleted).forEach(bucket::remove);
        outage.set(true);
      }
      return outage.get() ? null : store.get();
    });
    CompletableFuture<Answer<Done>> delete = client.submit(Operation.deleteFiles(PATHS));
    await().untilTrue(outage);

    master.kill();
    s3.between((request, store) -> store.get());
    master.start();

    delete.get();
    assertThat(files()).isEmpty();
    assertThat(client.count("/m").value().getFiles()).isZero();
  }

  @Test
  void theCommandLineDeletesTheFilesOfAPatternInBatches() throws Exception {
    write("d/150x/kept", "");
    start(KEYS.toArray(String[]::new));
    bucket.faults().denyDelete("d/250");
    recordRequests();
    ProcessBuilder rm =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "io.cadastre.cli.Main",
            "--user=admin",
            "fs",
            "rm",
            "/m/d/*");
    rm.environment().put("CADASTRE_MASTERS", master.address());

    Process process = rm.redirectErrorStream(true).start();

    assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("not empty", "/m/d/150x", "d/250")
        .doesNotContain("No such file");
    assertThat(process.waitFor()).isNotZero();
    assertThat(files()).containsExactly("d/150x/kept", "d/250");
    assertThat(requests).filteredOn(BucketOperation.DELETE_OBJECT::equals).hasSizeLessThan(5);
  }

  /** The first rename also writes the parent's marker, and tests how the store deletes. */
  @Test
  void aSmallDirectoryMovesWithNineRequests() {
    master.caching();
    start("from/first/a", "from/day/a", "from/other", "to/other");
    client.rename("/m/from/first", "/m/to/first", false);
    recordRequests();

    client.rename("/m/from/day", "/m/to/day", false);

    assertThat(requests).hasSizeLessThanOrEqualTo(9);
    assertThat(files()).containsExactly("from/other", "to/day/a", "to/first/a", "to/other");
  }

  private static List<String> concat(List<String> paths, String last) {
    return Stream.concat(paths.stream(), Stream.of(last)).toList();
  }

  /** Leaves out the periodic check of the mount's root. */
  private void recordRequests() {
    s3.between((request, store) -> {
      if (!isCheckOfRoot(request)) {
        requests.add(request.operation());
      }
      return store.get();
    });
  }

  private static boolean isCheckOfRoot(MemoryBucket.Request request) {
    return request.operation() == BucketOperation.LIST_OBJECTS
        && request.query().getOrDefault("prefix", "").isEmpty();
  }
}
