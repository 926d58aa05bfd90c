package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.StoredObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A master with an in-memory bucket at {@code /m}. The store deadline exceeds the tests' timeout,
 * so a change that waits for a deadline fails its test.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
abstract class AbstractMountedBucketTest {
  static final long LARGE = 2L << 30;

  /** How far the bucket's clock is ahead. */
  final AtomicLong skewSeconds = new AtomicLong();

  final MemoryBucket bucket =
      new MemoryBucket(true, 404, () -> Instant.now().plusSeconds(skewSeconds.get()));
  final MemoryS3 s3 = new MemoryS3(bucket);
  final Map<String, String> options =
      new HashMap<>(
          Map.of(
              "s3.endpoint",
              s3.endpoint().toString(),
              "s3.anonymous",
              "true",
              "s3.conditions",
              "on"));
  MountOptions access = MountOptions.DEFAULT.withMode(0755);
  TestMaster master;
  MetadataClient client;

  @BeforeEach
  void prepare(@TempDir Path directory) {
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .with("cadastre.master.ufs.deadline", "5m")
            .with("cadastre.master.ufs.breaker.failures", "0");
  }

  @AfterEach
  void stop() {
    master.close();
    s3.close();
  }

  /** Writes objects that contain their own keys, and then mounts and loads the bucket. */
  void start(String... keys) {
    for (String key : keys) {
      write(key, key);
    }
    client = master.start().client().withTimeout(Duration.ofMinutes(2));
    mount("/m");
  }

  void mount(String path) {
    client.mount(
        path, "s3://bucket/", access.withWritable(true).withShared(true).withProperties(options));
    client.loadMetadata(path, LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  void write(String key, String text) {
    bucket.write(key, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Runs an action once, and holds back all requests of this type until it has ended. */
  void beforeFirst(BucketOperation operation, Runnable action) {
    AtomicBoolean done = new AtomicBoolean();
    s3.between((request, store) -> {
      synchronized (done) {
        if (request.operation() == operation && !done.getAndSet(true)) {
          action.run();
        }
      }
      return store.get();
    });
  }

  /** The keys of all objects except directory markers. */
  List<String> files() {
    return bucket.objects("").keySet().stream().filter(key -> !key.endsWith("/")).toList();
  }

  StoredObject object(String key) {
    return bucket.object(key).orElseThrow();
  }

  void deleteTree(String path) {
    client.delete(path, DeleteOptions.DEFAULT.withRecursive(true));
  }

  static MetadataException failure(Runnable call) {
    MetadataException failure = catchThrowableOfType(MetadataException.class, call::run);
    assertThat(failure).as("the call's error").isNotNull();
    return failure;
  }
}
