package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.DeleteOptions;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A passing error costs a retry: no wait for the store deadline, no undo and no second copy. */
class S3PassingErrorsTest extends AbstractMountedBucketTest {

  @Test
  void aKeyThatFailsInABatchIsDeletedAgain() {
    bucket.faults().enable(BucketMode.FAILING_DELETES);
    start("d/a", "d/b");

    deleteTree("/m/d");

    assertThat(files()).isEmpty();
  }

  @Test
  void aConflictOnTheParentsMarkerIsRetried() {
    bucket.faults().enable(BucketMode.CONFLICTS);
    start("d/a");

    client.withRetries(false).delete("/m/d/a", DeleteOptions.DEFAULT);

    assertThat(bucket.objects("")).containsOnlyKeys("d/");
  }

  @ParameterizedTest
  @CsvSource({"d, COPY_OBJECT", "d, DELETE_OBJECTS", "d/a, DELETE_OBJECT"})
  void aRenameWaitsForANewToken(String source, BucketOperation expiresAt) {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    start("d/a", "d/b");
    beforeFirst(expiresAt, () -> bucket.faults().expireCredentials(0, 8));

    client.withRetries(false).rename("/m/" + source, "/m/e", false);

    assertThat(files()).hasSize(2).noneMatch(key -> key.startsWith(source));
  }

  @Test
  void aRenameContinuesAfterSlowDown() {
    options.put("s3.retries.max", "0");
    start("d/a");
    AtomicBoolean throttled = new AtomicBoolean();
    s3.between((request, store) ->
        request.operation() == BucketOperation.COPY_OBJECT && !throttled.getAndSet(true)
            ? Answer.error(503, "SlowDown")
            : store.get());

    client.rename("/m/d", "/m/e", false);

    assertThat(files()).containsExactly("e/a");
  }

  @ParameterizedTest
  @CsvSource({"d, 4, COPY_OBJECT", "d/a, 4, COPY_OBJECT", "d/a, 2000000000, COMPLETE_UPLOAD"})
  void aCopyWhoseResponseIsLostIsAdopted(String source, long size, BucketOperation lost) {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    bucket.writeLarge("d/a", "data", size, Map.of());
    start();
    AtomicInteger copies = new AtomicInteger();
    s3.between((request, store) -> {
      Answer answer = store.get();
      if (request.operation() == lost && answer.status() == 200) {
        copies.incrementAndGet();
        return null;
      }
      return answer;
    });

    client.rename("/m/" + source, "/m/e", false);

    assertThat(files()).singleElement().asString().startsWith("e");
    assertThat(copies).hasValue(1);
  }
}
