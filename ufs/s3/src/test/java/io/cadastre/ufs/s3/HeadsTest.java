package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.decorate.DeadlineUnderFileSystem;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.request.RequestTimeouts;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.sync.RequestBody;

/** The HEAD request of an exact status. */
class HeadsTest {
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

  private static S3Bucket open(Map<String, String> options) {
    RequestMeter meter = new RequestMeter();
    return new S3Bucket(
        UfsLocation.parse("s3://bucket/"),
        S3Clients.connect(S3Options.of(UfsSettings.of(options), "s3", "bucket"), meter),
        meter);
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  @Test
  void aSilentStoreCostsOneTimeoutAndFreesTheConnection() {
    options.putAll(Map.of("s3.connections.max", "1", "s3.retries.max", "0"));
    try (S3Bucket bucket = open(options)) {
      // The first request of a JVM loads the SDK, which can take longer than the deadline below.
      bucket.headOnce("f", soon());
      respond(1, this::afterTheTest);
      assertThatThrownBy(() -> bucket.headOnce("f", StoreDeadline.afterMillis(300)))
          .isInstanceOfSatisfying(
              UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.UNKNOWN));
      assertThat(bucket.headOnce("f", soon())).isPresent();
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
      assertThatThrownBy(() -> bucket.headOnce("f", soon())).isInstanceOf(UfsException.class);
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThatThrownBy(() -> bucket.headOnce("f", soon()))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.UNAVAILABLE));
    assertThat(requests).isEmpty();
  }

  @Test
  void aServerThatChecksSignaturesAcceptsEveryKey() {
    try (S3Server checking = new S3Server();
        S3Bucket bucket = open(checking.options())) {
      KEYS.forEach(key -> checking.write(key, key.length()));
      assertEveryKeyIsFound(bucket);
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
        assertEveryKeyIsFound(bucket);
      }
    }
  }

  private static void assertEveryKeyIsFound(S3Bucket bucket) {
    for (String key : KEYS) {
      assertThat(bucket.headOnce(key, soon())).as(key).isPresent();
      assertThat(bucket.headOnce(key + "-missing", soon())).isEmpty();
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
