package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.s3.request.Encryption;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.Finding.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of a bucket, other than its permissions. */
class S3ChecksTest {
  private static final String URI = "s3://bucket/lake";

  private MemoryS3 server = new MemoryS3(new MemoryBucket());
  private final Map<String, String> more = new HashMap<>();

  @AfterEach
  void stop() {
    server.close();
  }

  private Checked check(CheckRun run) {
    Map<String, String> options = server.options();
    options.putAll(more);
    return Checked.of(URI, options, run);
  }

  private Checked check(boolean testWrites) {
    return check(Checked.run(testWrites));
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      server.bucket.write("lake/" + (i % 2 == 0 ? "logs/" : "logs-old/") + i, "");
    }
  }

  private static Request without(Request request, String... headers) {
    Map<String, String> kept = new HashMap<>(request.headers());
    kept.keySet().removeAll(List.of(headers));
    return new Request(request.method(), request.key(), request.query(), kept, request.body());
  }

  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void aRealServerPassesAndIsLeftEmpty(RealS3 kind, @TempDir Path directory) {
    try (RealS3Server real = kind.start(directory)) {
      String bucket = real.newBucket();
      Checked checked = Checked.of("s3://" + bucket + "/lake", real.options(), Checked.run(true));
      assertThat(checked.failed()).as("%s", checked).isEmpty();
      assertThat(checked.with(Status.OK)).contains("changes", "cleanup");
      assertThat(checked.get("conditions").detail().contains("two writers"))
          .isEqualTo(kind.has(Limit.NO_CONDITIONAL_CREATES));
      assertThat(checked.with(Status.WARNING).contains("consistency"))
          .isEqualTo(kind.has(Limit.LATE_LISTINGS));
      assertThat(real.client().listObjectsV2(list -> list.bucket(bucket)).contents())
          .allMatch(root -> kind.has(Limit.REAL_DIRECTORIES) && root.key().equals("lake/"));
      assertThat(real.client().listMultipartUploads(list -> list.bucket(bucket)).uploads())
          .isEmpty();

      assertThat(
              Checked.of("s3://mistyped", real.options(), Checked.run(false))
                  .get("connection")
                  .remedy())
          .contains("bucket's name");
      if (kind.has(Limit.ACCEPTS_ANY_KEY)) {
        return;
      }
      for (String option : List.of("s3.secret.key", "s3.access.key.id")) {
        Map<String, String> wrong = real.options();
        wrong.put(option, "another");
        Checked refused = Checked.of("s3://" + bucket, wrong, Checked.run(false));
        assertThat(refused.get("connection").remedy()).as("%s", refused).contains("access key");
      }
    }
  }

  @Test
  void byDefaultItOnlyReadsAndSendsFewRequestsToAHugeBucket() {
    fill(15_000);
    List<Request> requests = new CopyOnWriteArrayList<>();
    server.between((request, store) -> {
      requests.add(request);
      return store.get();
    });
    Checked checked = check(false);
    assertThat(checked.failed()).as("%s", checked).isEmpty();
    assertThat(checked.get("listing").detail()).endsWith("(keys: 3000)");
    assertThat(checked.get("s3:PutObject")).isEqualTo(Finding.skipped("Needs --test-writes"));
    assertThat(requests).noneMatch(Request::changes).hasSizeLessThan(50);
  }

  @Test
  void itWritesOnlyInItsScratchDirectoryAndLeavesAnotherProgramsObject() {
    CheckRun run = Checked.run(true);
    String scratch = "lake/" + run.scratch() + "/";
    server.bucket.write(scratch + "foreign", "x");
    List<String> changed = new CopyOnWriteArrayList<>();
    server.bucket.observe((key, before, after, cause) -> changed.add(key));
    Checked checked = check(run);
    assertThat(changed).isNotEmpty().allMatch(key -> key.startsWith(scratch));
    assertThat(server.bucket.contents("")).containsOnlyKeys(scratch + "foreign");
    assertThat(checked.failed()).containsExactly("cleanup");
    assertThat(checked.get("cleanup").detail()).contains("foreign was written by another program");
  }

  @Test
  void aReplicaIsAWarningForAMountWithAWebhook() {
    fill(3);
    more.put("s3.events.secret", "file:/not/read/by/the/store");
    assertThat(check(false).with(Status.OK)).contains("replicas");

    server.between((request, store) -> {
      Answer answer = store.get();
      Map<String, String> headers = new HashMap<>(answer.headers());
      if (request.key().equals("lake/logs/2")) {
        headers.put("x-amz-replication-status", "REPLICA");
      }
      return new Answer(answer.status(), headers, answer.body());
    });
    Checked checked = check(false);
    assertThat(checked.with(Status.WARNING)).contains("replicas");
    assertThat(checked.get("replicas").detail()).startsWith(URI + "/logs/2 is a replica");
    more.clear();
    assertThat(check(false).with(Status.WARNING)).doesNotContain("replicas");
  }

  @Test
  void itLeavesTheMessagesOfTheQueueVisible() {
    try (QueueServer sqs = new QueueServer()) {
      String queue = sqs.make("events");
      sqs.send(queue, QueueServer.notification("ObjectCreated:Put", "bucket", "lake/f"));
      more.put("s3.events.queue", queue);
      assertThat(check(true).with(Status.OK))
          .contains("sqs:ReceiveMessage", "sqs:DeleteMessage", "events");
      assertThat(sqs.receive(queue)).hasSize(1);

      more.put("s3.events.queue", queue + "-mistyped");
      assertThat(check(false).get("events").detail()).startsWith("There is no queue");
    }
  }

  @Test
  void aListingThatSkipsKeysFails() {
    fill(20);
    // Only the mount's own listings have a page size.
    server.between((request, store) -> {
      Answer answer = store.get();
      return request.query().containsKey("max-keys")
              && request.operation() == BucketOperation.LIST_OBJECTS
          ? Answer.of(
              200,
              new String(answer.body(), StandardCharsets.UTF_8)
                  .replaceAll(
                      "<Contents><Key>lake/logs/8<.*?</Contents>|<KeyCount>.*?</KeyCount>", ""))
          : answer;
    });
    Finding listing = check(false).get("listing");
    assertThat(listing.status()).isEqualTo(Status.FAILED);
    assertThat(listing.remedy()).startsWith("Set s3.ranges=off");
    assertThat(listing.detail())
        .endsWith("flat listing omits 1 of 20 entries, such as s3://bucket/lake/logs/8");
  }

  @ParameterizedTest
  @CsvSource({"2", "3", "5"})
  void anotherProgramsWritesAreNoFault(int period) {
    fill(20);
    AtomicInteger requests = new AtomicInteger();
    server.between((request, store) -> {
      int count = requests.incrementAndGet();
      server.bucket.remove("lake/rolling-" + (count - 1) + "/f");
      server.bucket.write("lake/rolling-" + count + "/f", "");
      if (count % period == 0) {
        server.bucket.remove("lake/logs/flapping");
      } else {
        server.bucket.write("lake/logs/flapping", "version " + count);
      }
      return store.get();
    });
    assertThat(check(false).get("listing").status()).isEqualTo(Status.OK);
  }

  @ParameterizedTest
  @CsvSource({
    "enforces, on, OK, ''",
    "enforces, auto, WARNING, Set s3.conditions=on",
    "ignores, on, FAILED, Set s3.conditions=auto",
    "ignores on copies, auto, OK, ''",
    "ignores on copies, on, FAILED, Set s3.conditions=auto",
    "ignores on copies, off, WARNING, Set s3.conditions=auto",
    "refuses deletes, auto, FAILED, Set s3.conditions=off",
    "refuses deletes, off, OK, ''"
  })
  void itNamesTheRightValueForConditions(
      String endpoint, String option, Status status, String remedy) {
    Finding conditions = checkConditions(endpoint, option);
    assertThat(List.of(conditions.status(), conditions.remedy()))
        .as("%s", conditions)
        .containsExactly(status, remedy);
  }

  @ParameterizedTest
  @CsvSource({"ignores, auto", "ignores, off", "lacks, auto", "lacks, off"})
  void anEndpointWithoutExclusiveCreatesIsAWarning(String endpoint, String option) {
    Finding conditions = checkConditions(endpoint, option);

    assertThat(conditions.status()).isEqualTo(Status.WARNING);
    assertThat(conditions.detail()).contains("two writers can both commit");
    assertThat(conditions.remedy()).contains("Let no other program write");
  }

  private Finding checkConditions(String endpoint, String option) {
    if (endpoint.equals("ignores")) {
      server.close();
      server = new MemoryS3(new MemoryBucket(false, 404));
    }
    server.between((request, store) -> {
      boolean conditional =
          request.header("if-match") != null || request.header("if-none-match") != null;
      if (conditional && endpoint.equals("lacks")) {
        return Answer.error(501, "NotImplemented");
      }
      if (conditional && endpoint.equals("refuses deletes") && request.method().equals("DELETE")) {
        return Answer.error(412, "PreconditionFailed");
      }
      return endpoint.equals("ignores on copies")
              && request.operation() == BucketOperation.COPY_OBJECT
          ? server.bucket.answer(without(request, "if-match", "if-none-match"))
          : store.get();
    });
    more.put("s3.conditions", option);
    Finding conditions = check(true).get("conditions");
    assertThat(server.bucket.contents("")).isEmpty();
    assertThat(server.bucket.openUploads()).isEmpty();
    return conditions;
  }

  @Test
  void theLateListingsOfSwiftAreAWarning() {
    assertThat(check(false).with(Status.WARNING)).doesNotContain("consistency");
    server.between((request, store) -> {
      Answer answer = store.get();
      Map<String, String> headers = new HashMap<>(answer.headers());
      headers.put("x-trans-id", "tx1");
      return new Answer(answer.status(), headers, answer.body());
    });

    assertThat(check(false).with(Status.WARNING)).contains("consistency");
  }

  @Test
  void encryptionThatIsRequiredOrDroppedFails() {
    server.between((request, store) -> server.bucket.answer(without(request, Encryption.HEADER)));
    more.put("s3.encryption", "aws:kms");
    assertThat(check(true).get("encryption").detail())
        .isEqualTo("The mount requests aws:kms, but a new object has AES256");
    server.bucket.faults().enable(BucketMode.ENCRYPTION_REQUIRED);
    assertThat(check(true).get("s3:PutObject").remedy()).contains("set s3.encryption");
  }

  @Test
  void aStoreThatHidesWhetherAKeyIsMissingFails() {
    fill(1);
    server.between((request, store) -> {
      Answer answer = store.get();
      return answer.status() == 404 ? Answer.of(403, "") : answer;
    });
    assertThat(check(false).get("s3:GetObject").remedy()).contains("without a condition");
  }

  @Test
  void aWrongRegionIsCorrected() {
    Answer moved = Answer.error(301, "PermanentRedirect");
    server.between((request, store) ->
        new Answer(301, Map.of("x-amz-bucket-region", "eu-north-1"), moved.body()));
    Checked checked = check(true);
    assertThat(checked.failed()).containsExactly("region");
    assertThat(checked.get("region").remedy()).isEqualTo("Set s3.region=eu-north-1");
    assertThat(checked.with(Status.SKIPPED)).containsExactly("other checks");
  }

  @ParameterizedTest
  @CsvSource({"0, OK, within", "120, WARNING, behind", "-900, FAILED, ahead of"})
  void clocksAreCompared(int leaderAheadSeconds, Status status, String word) {
    InstantSource clock =
        InstantSource.offset(InstantSource.system(), Duration.ofSeconds(leaderAheadSeconds));
    Finding finding = check(Checked.run(false, Duration.ofMinutes(2), clock)).get("clock");
    assertThat(finding.status()).isEqualTo(status);
    assertThat(finding.detail()).contains(word);
  }

  @Test
  void aStoreThatHangsFails() {
    Semaphore never = new Semaphore(0);
    server.between((request, store) -> {
      never.acquireUninterruptibly();
      return null;
    });
    Checked checked = check(Checked.run(true, Duration.ofMillis(300), InstantSource.system()));
    never.release(100);
    assertThat(checked.findings()).containsOnlyKeys("connection", "other checks");
    assertThat(checked.get("connection").detail()).startsWith("The store did not respond");
  }

  @Test
  void aQueueWithARedrivePolicyIsNotRead() {
    List<String> targets = new CopyOnWriteArrayList<>();
    server.between((request, store) -> {
      if (request.header("x-amz-target") == null) {
        return store.get();
      }
      targets.add(request.header("x-amz-target"));
      return Answer.of(200, "{\"Attributes\":{\"RedrivePolicy\":\"{}\"}}");
    });
    more.put("s3.events.queue", server.endpoint() + "/0/events");
    assertThat(check(false).get("events").status()).isEqualTo(Status.WARNING);
    assertThat(targets).containsOnly("AmazonSQS.GetQueueAttributes");
  }

  @Test
  void itCleansUpAfterAFailureInTheMiddle() {
    server.between((request, store) ->
        request.operation() == BucketOperation.COMPLETE_UPLOAD
            ? Answer.error(500, "InternalError")
            : store.get());
    more.put("s3.retries.max", "0");
    Checked checked = check(true);
    assertThat(checked.failed()).contains("conditions").doesNotContain("cleanup");
    assertThat(server.bucket.contents("")).isEmpty();
    assertThat(server.bucket.openUploads()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"x-amz-copy-source-if-match", "x-amz-copy-source-range"})
  void aPartIsCopiedWithTheHeadersOfARename(String unsupported) {
    server.between((request, store) ->
        request.operation() == BucketOperation.COPY_PART && request.header(unsupported) != null
            ? Answer.error(501, "NotImplemented")
            : store.get());

    assertThat(check(true).get("part copy").status()).isEqualTo(Status.WARNING);
  }

  @Test
  void anEndpointThatCopiesNoPartOfASmallObjectPasses() {
    server.between((request, store) ->
        request.operation() == BucketOperation.COPY_PART
            ? Answer.error(400, "InvalidRequest")
            : store.get());

    assertThat(check(true).get("part copy").status()).isEqualTo(Status.SKIPPED);
  }

  @Test
  void aListingWithoutEtagsIsAWarning() {
    fill(1);
    server.between((request, store) -> {
      Answer answer = store.get();
      String body = new String(answer.body(), StandardCharsets.UTF_8);
      return request.operation() == BucketOperation.LIST_OBJECTS
          ? Answer.of(200, body.replaceAll("<ETag>.*?</ETag>", ""))
          : answer;
    });

    assertThat(check(false).get("listing").detail()).contains("lake/logs/0 without an ETag");
  }
}
