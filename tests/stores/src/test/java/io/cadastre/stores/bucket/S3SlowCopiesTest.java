package io.cadastre.stores.bucket;

import static io.cadastre.ufs.s3.BucketOperation.COPY_OBJECT;
import static io.cadastre.ufs.s3.BucketOperation.COPY_PART;
import static io.cadastre.ufs.s3.BucketOperation.GET_ANNOTATIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.testing.Waits;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renames of large objects. A slow copy ends when the test advances the bucket's clock. */
class S3SlowCopiesTest extends AbstractMountedBucketTest {
  private static final long MIB = 1 << 20;
  private static final long BEYOND_COPY_OBJECT = (5L << 30) + 1;

  private static final Duration SHORT_DEADLINE = Duration.ofSeconds(2);

  /** Each step reads its source once, and waits for a quarter of its deadline. */
  private static final int STEPS_BEYOND_A_DEADLINE = 5;

  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private volatile BucketOperation refused;
  private volatile Answer refusal = Answer.error(403, "AccessDenied");

  @BeforeEach
  void record() {
    s3.between((request, store) -> {
      requests.add(request);
      return request.operation() == refused ? refusal : store.get();
    });
  }

  private long count(BucketOperation operation) {
    return requests.stream().filter(request -> request.operation() == operation).count();
  }

  private static void waitUntil(BooleanSupplier condition) {
    await().pollInterval(Duration.ofMillis(10)).until(condition::getAsBoolean);
  }

  private CompletableFuture<?> startRename(String source, String destination, boolean overwrite) {
    CompletableFuture<?> rename =
        CompletableFuture.runAsync(
            () -> client.rename(source, destination, overwrite), task -> new Thread(task).start());
    waitUntil(() -> rename.isDone() || bucket.runningCopies() > 0);
    return rename;
  }

  private void outlastADeadline(CompletableFuture<?> rename) {
    LongSupplier reads = () -> requests.stream().filter(request -> !request.changes()).count();
    long before = reads.getAsLong();
    waitUntil(() -> rename.isDone() || reads.getAsLong() >= before + STEPS_BEYOND_A_DEADLINE);
    assertThat(rename).isNotDone();
  }

  private void endCopies(CompletableFuture<?> rename) {
    waitUntil(() -> skewSeconds.addAndGet(3_600) > 0 && rename.isDone());
  }

  private void startSlowBucket() {
    try (UnderFileSystem warmUp = s3.open("", Map.of())) {
      // Loading the SDK can take longer than the short deadline.
      warmUp.rootIdentity(StoreDeadline.after(Waits.TIMEOUT));
    }
    master.with("cadastre.master.ufs.deadline", SHORT_DEADLINE.toSeconds() + "s");
    options.put("s3.request.timeout", SHORT_DEADLINE.toSeconds() + "s");
    bucket.faults().copyRate(1_000);
    start();
  }

  @ParameterizedTest
  @CsvSource({"/m/d/f, 200, true, 0, 4", "/m/d, 100, true, 1, 0", "/m/d, 900, false, 1, 15"})
  void requestsThatOutlastTheDeadlineAreSentOnce(
      String source, long mebibytes, boolean parts, int wholeCopies, int maxParts) {
    bucket.writeLarge("d/f", "data", mebibytes * MIB, Map.of());
    if (!parts) {
      bucket.faults().enable(BucketMode.NO_PART_COPY);
    }
    startSlowBucket();

    CompletableFuture<?> rename = startRename(source, "/m/e", false);
    outlastADeadline(rename);
    endCopies(rename);

    assertThat(rename).isCompleted();
    assertThat(files()).singleElement().asString().startsWith("e");
    assertThat(count(COPY_OBJECT)).isEqualTo(wholeCopies);
    assertThat(count(COPY_PART)).isLessThanOrEqualTo(maxParts);
    assertThat(bucket.openUploads()).isEmpty();
  }

  @Test
  void aCopyThatOutlivesItsConnectionIsAwaitedAndNotSentAgain() {
    bucket.writeLarge("f", "new", 100 * MIB, Map.of());
    write("g", "old");
    options.put("s3.retries.max", "0");
    s3.between((request, store) -> {
      requests.add(request);
      Answer answer = bucket.answer(request);
      return request.operation() == COPY_OBJECT ? null : answer;
    });
    startSlowBucket();

    CompletableFuture<?> rename = startRename("/m/f", "/m/g", true);
    StoreDeadline ofTheCall = StoreDeadline.after(SHORT_DEADLINE);
    waitUntil(ofTheCall::expired);
    // Each further attempt begins with a look at the destination.
    int before = requests.size();
    waitUntil(() ->
        rename.isDone()
            || requests.stream().skip(before).filter(sent -> sent.key().equals("g")).count() > 2);
    endCopies(rename);

    assertThat(rename).isCompleted();
    assertThat(count(COPY_OBJECT)).isOne();
    assertThat(bucket.contents("")).isEqualTo(Map.of("g", "new"));
    assertThat(client.getStatus("/m/g").value().getSize()).isEqualTo(100 * MIB);
  }

  @Test
  void theLargeObjectsOfADirectoryAreCopiedConcurrently() {
    for (String name : List.of("a", "b", "c", "d")) {
      bucket.writeLarge("d/" + name, name, 200 * MIB, Map.of());
      write("d/" + name + ".crc", name);
    }
    bucket.faults().copyRate(100_000);
    start();

    CompletableFuture<?> rename = startRename("/m/d", "/m/e", false);
    waitUntil(() -> bucket.runningCopies() == 16);
    endCopies(rename);

    assertThat(files()).hasSize(8).allMatch(key -> key.startsWith("e/"));
    assertThat(client.getStatus("/m/e/c").value().getFingerprint())
        .endsWith(object("e/c").etag().replace("\"", ""))
        .endsWith("-4");
  }

  @Test
  void annotationsAreKeptOrTheRenameIsRefused() {
    options.remove("s3.conditions");
    Map<String, Long> sizes = Map.of("small", 4L, "large", LARGE, "huge", BEYOND_COPY_OBJECT);
    sizes.forEach((key, size) -> {
      bucket.writeLarge(key, "data", size, Map.of());
      bucket.annotate(key, "lineage", "job 7");
    });
    start();

    client.rename("/m/small", "/m/a", false);
    client.rename("/m/large", "/m/b", false);
    assertThat(failure(() -> client.rename("/m/huge", "/m/c", false)))
        .hasMessageContaining("would lose its annotations");

    assertThat(files())
        .containsExactly("a", "b", "huge")
        .allMatch(key -> object(key).attributes().annotations().containsKey("lineage"));
  }

  @Test
  void anAnnotationThatIsAddedDuringTheCopyIsKept() {
    bucket.writeLarge("f", "data", 200 * MIB, Map.of());
    start();
    beforeFirst(COPY_PART, () -> bucket.annotate("f", "lineage", "job 7"));

    client.rename("/m/f", "/m/g", false);

    assertThat(object("g").attributes().annotations()).containsKey("lineage");
    assertThat(bucket.openUploads()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "GET_TAGS, s3:GetObjectTagging",
    "GET_ANNOTATIONS, s3:ListObjectAnnotations",
    "CREATE_UPLOAD, s3:PutObjectTagging"
  })
  void aMissingPermissionMeansCopyObjectOrIsNamed(BucketOperation denied, String permission) {
    bucket.writeLarge("d/large", "data", LARGE, Map.of("x-amz-tagging", "a=b"));
    bucket.writeLarge("huge", "data", BEYOND_COPY_OBJECT, Map.of());
    refused = denied;
    start();

    client.rename("/m/d", "/m/e", false);
    assertThat(failure(() -> client.rename("/m/huge", "/m/g", false)))
        .hasMessageContaining(permission);

    assertThat(files()).containsExactly("e/large", "huge");
    assertThat(object("e/large").attributes().tags()).containsKey("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 404, 405, 501})
  void anEndpointWithoutAnnotationsCopiesInParts(int status) {
    bucket.writeLarge("f", "data", 200 * MIB, Map.of());
    refused = GET_ANNOTATIONS;
    refusal = Answer.error(status, "Unknown");
    start();

    client.rename("/m/f", "/m/g", false);

    assertThat(count(COPY_PART)).isEqualTo(4);
  }

  @Test
  void anEndpointThatReturnsTheObjectInsteadOfItsAnnotationsIsAskedOnce() {
    options.put("s3.single.copy.max", "5MB");
    write("f", "<AnnotationEntry>".repeat(400_000));
    s3.between((request, store) -> {
      requests.add(request);
      return request.operation() == GET_ANNOTATIONS
          ? bucket.answer(new Request("GET", request.key(), Map.of(), Map.of(), new byte[0]))
          : store.get();
    });
    start();

    client.rename("/m/f", "/m/g", false);
    client.rename("/m/g", "/m/h", false);

    assertThat(count(GET_ANNOTATIONS)).isOne();
    assertThat(count(COPY_PART)).isEqualTo(4);
  }
}
