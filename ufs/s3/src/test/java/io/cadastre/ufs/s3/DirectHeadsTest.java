package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.decorate.DeadlineUnderFileSystem;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.request.RequestTimeouts;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** A HEAD that bypasses the SDK has the SDK's result, after the same number of requests. */
class DirectHeadsTest {
  private static final List<String> KEYS =
      List.of("f", "d/a b+c", "d/%41&=?#", "d/é\u4e2d\ud83d\ude00", "d/~*'()!;:@$,", "d/.../x.");

  private final MemoryS3 server = new MemoryS3(new MemoryBucket());
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Map<String, String> options = server.options();

  @BeforeEach
  void write() {
    server.bucket.write("f", "contents");
    options.put("s3.retries.max", "1");
    respond(0, answer -> answer);
  }

  @AfterEach
  void stop() {
    ended.countDown();
    server.close();
  }

  /** Changes the next responses, and records the requests from now on. */
  private void respond(int times, UnaryOperator<Answer> change) {
    requests.clear();
    AtomicInteger left = new AtomicInteger(times);
    server.between((request, store) -> {
      requests.add(request);
      return left.getAndDecrement() > 0 ? change.apply(store.get()) : store.get();
    });
  }

  /** A bucket whose next HEAD for a status is direct. */
  private static S3Bucket open(Map<String, String> options) {
    RequestMeter meter = new RequestMeter();
    S3Bucket bucket =
        new S3Bucket(
            UfsLocation.parse("s3://bucket/"),
            S3Clients.connect(S3Options.of(UfsSettings.of(options), "s3", "bucket"), meter),
            meter);
    bucket.headForStatus("first key", soon());
    return bucket;
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private static boolean isDirect(Request request) {
    return request.header("amz-sdk-invocation-id") == null;
  }

  /** Everything that a lookup uses. */
  private static Object outcome(Supplier<Optional<HeadObjectResponse>> head) {
    try {
      return head.get()
          .map(found -> S3Bucket.describe("", found))
          .map(found -> found.isExact() ? found.status() : "inexact");
    } catch (UfsException e) {
      return e.kind() + " " + e.retryable();
    }
  }

  private static Named<UnaryOperator<Answer>> withHeader(String name, String value) {
    return Named.of(
        name + ": " + value,
        answer -> {
          Map<String, String> headers = new HashMap<>(answer.headers());
          headers.compute(name, (same, old) -> value);
          return new Answer(answer.status(), headers, answer.body());
        });
  }

  static List<Named<UnaryOperator<Answer>>> responses() {
    List<Named<UnaryOperator<Answer>>> all = new ArrayList<>();
    for (int status : new int[] {204, 301, 304, 307, 400, 403, 404, 405, 429, 500, 503}) {
      all.add(Named.of("status " + status, answer -> Answer.of(status, "")));
    }
    all.add(Named.of("closed connection", answer -> null));
    all.add(withHeader("x-amz-storage-class", "COLD"));
    all.add(withHeader("x-trans-id", "tx1"));
    all.add(withHeader("etag", "W/\"1\""));
    all.add(withHeader("content-length", null));
    all.add(withHeader("last-modified", null));
    all.add(withHeader("last-modified", "Sun, 1 Nov 2026 10:15:30 GMT"));
    all.add(withHeader("last-modified", "yesterday"));
    return all;
  }

  @ParameterizedTest
  @MethodSource("responses")
  void everyResponseHasTheSdksResultAndCost(UnaryOperator<Answer> change) {
    try (S3Bucket bucket = open(options)) {
      for (int times = 1; times <= 2; times++) {
        respond(times, change);
        Object expected = outcome(() -> bucket.headOnce("f", soon()));
        int cost = requests.size();

        respond(0, change);
        bucket.headForStatus("f", soon());
        respond(times, change);
        long before = heads(bucket);
        assertThat(outcome(() -> bucket.headForStatus("f", soon()))).isEqualTo(expected);
        assertThat(requests).hasSize(cost).first().matches(DirectHeadsTest::isDirect);
        assertThat(heads(bucket) - before).isEqualTo(cost);
      }
    }
  }

  private static long heads(S3Bucket bucket) {
    return bucket.requests().of(StoreRequests.Kind.HEAD);
  }

  @Test
  void afterThrottlingTheSdkSendsTheRequestsUntilOneSucceeds() {
    options.put("s3.retries.max", "0");
    try (S3Bucket bucket = open(options)) {
      respond(2, answer -> Answer.of(503, ""));
      for (int i = 0; i < 4; i++) {
        outcome(() -> bucket.headForStatus("f", soon()));
      }
      assertThat(requests).map(DirectHeadsTest::isDirect).containsExactly(true, false, false, true);
    }
  }

  @Test
  void aSilentStoreCostsOneTimeoutAndFreesTheConnection() {
    options.putAll(Map.of("s3.connections.max", "1", "s3.retries.max", "0"));
    try (S3Bucket bucket = open(options)) {
      respond(1, this::afterTheTest);
      assertThatThrownBy(() -> bucket.headForStatus("f", StoreDeadline.afterMillis(300)))
          .isInstanceOfSatisfying(
              UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.UNKNOWN));
      assertThat(bucket.headForStatus("f", soon())).isPresent();
    }
  }

  private Answer afterTheTest(Answer answer) {
    try {
      ended.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return answer;
  }

  @Test
  void anInterruptedCallerAndAClosedStoreSendNothing() {
    S3Bucket bucket = open(options);
    try (bucket) {
      requests.clear();
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> bucket.headForStatus("f", soon())).isInstanceOf(UfsException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(outcome(() -> bucket.headForStatus("f", soon()))).isEqualTo("UNAVAILABLE true");
    assertThat(requests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itHasTheSdksHeaders(boolean anonymous) {
    if (anonymous) {
      options.keySet().removeAll(List.of("s3.access.key.id", "s3.secret.key"));
      options.put(S3Options.ANONYMOUS, "true");
    } else {
      options.putAll(
          Map.of(
              "s3.session.token",
              "to/ken+=",
              "s3.region",
              "eu-west-3",
              S3Options.REQUESTER_PAYS,
              "true"));
    }
    try (S3Bucket bucket = open(options)) {
      bucket.headForStatus("f", soon());
      assertThat(requests).map(DirectHeadsTest::isDirect).containsExactly(false, true);
      assertThat(lastingHeaders(requests.get(1))).isEqualTo(lastingHeaders(requests.get(0)));
      if (!anonymous) {
        assertThat(requests.get(1).header("authorization"))
            .contains("/eu-west-3/s3/", "x-amz-request-payer;x-amz-security-token,");
      }
    }
  }

  private static Map<String, String> lastingHeaders(Request request) {
    Map<String, String> headers = new HashMap<>(request.headers());
    headers.keySet().removeIf(name -> name.startsWith("amz-sdk-"));
    Stream.of("authorization", "x-amz-date").forEach(name -> headers.replace(name, ""));
    return headers;
  }

  @Test
  void aServerThatChecksSignaturesAcceptsEveryKey() {
    try (S3Server checking = new S3Server();
        S3Bucket bucket = open(checking.options())) {
      KEYS.forEach(key -> checking.write(key, key.length()));
      assertEqualStatuses(bucket);
    }
  }

  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void aRealServerAcceptsEveryKey(RealS3 kind, @TempDir Path directory) {
    try (RealS3Server real = kind.start(directory)) {
      real.client().createBucket(request -> request.bucket("bucket"));
      for (String key : KEYS) {
        real.client().putObject(put -> put.bucket("bucket").key(key), RequestBody.fromString(key));
      }
      try (S3Bucket bucket = open(real.options())) {
        assertEqualStatuses(bucket);
      }
    }
  }

  private static void assertEqualStatuses(S3Bucket bucket) {
    for (String key : KEYS) {
      HeadObjectResponse direct = bucket.headForStatus(key, soon()).orElseThrow();
      assertThat(direct.hasMetadata()).as("%s went through the SDK", key).isFalse();
      assertThat(S3Bucket.describe(key, direct).status())
          .isEqualTo(S3Bucket.describe(key, bucket.headOnce(key, soon()).orElseThrow()).status());
      assertThat(bucket.headForStatus(key + "-missing", soon())).isEmpty();
    }
  }

  @Test
  void idleStoresHoldNoThreadsOfTheirOwn() {
    int stores = 60;
    List<UnderFileSystem> open = new ArrayList<>();
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try {
      for (int i = 0; i < stores; i++) {
        UnderFileSystem store =
            new DeadlineUnderFileSystem(
                new S3UnderFileSystemFactory()
                    .create(UfsLocation.parse("s3://bucket/"), UfsSettings.of(options)),
                8);
        open.add(store);
        assertThat(store.status("f", soon()).orThrow()).isPresent();
        assertThat(store.status("absent", soon()).orThrow()).isEmpty();
      }
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> !before.contains(thread))
          .extracting(Thread::getName)
          .filteredOn(name -> name.matches("(sdk|s3|ufs|shared)-.*"))
          .hasSizeLessThan(stores / 2);
    } finally {
      open.forEach(UnderFileSystem::close);
    }
    assertThat(RequestTimeouts.scheduler().isShutdown()).isFalse();
  }
}
