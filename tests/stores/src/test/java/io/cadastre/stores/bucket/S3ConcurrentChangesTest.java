package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.cadastre.ufs.s3.BucketOperation;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Changes of different paths wait for a bucket together. */
class S3ConcurrentChangesTest extends AbstractMountedBucketTest {
  private static final int CALLERS = 64;

  @Test
  void sixtyFourDirectoriesAreWrittenInOneRoundTrip() {
    master.with("cadastre.user.file.metadata.sync.interval", "0");
    start("d/a");
    CountDownLatch all = new CountDownLatch(CALLERS);
    AtomicBoolean serial = new AtomicBoolean();
    s3.between((request, store) -> {
      if (request.operation() == BucketOperation.PUT_OBJECT && !serial.get()) {
        all.countDown();
        if (!Uninterruptibles.awaitUninterruptibly(all, Duration.ofSeconds(25))) {
          serial.set(true);
        }
      }
      return store.get();
    });

    try (var pool = Executors.newFixedThreadPool(CALLERS)) {
      for (int i = 0; i < CALLERS; i++) {
        String path = "/m/d/" + i;
        pool.execute(() -> client.createDirectory(path));
      }
    }

    assertThat(serial).isFalse();
    assertThat(bucket.objects("d/")).hasSize(CALLERS + 1);
  }
}
