package io.cadastre.stores.gateway;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses of the store that leave a length or an outcome open. */
class GatewayResponsesTest {
  private static MemoryS3 memory;
  private static BucketFixture store;
  private static GatewayFixture lake;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    memory = new MemoryS3(new MemoryBucket());
    store = new BucketFixture(directory.resolve("store"), memory.endpoint(), "bucket") {};
    lake = new GatewayFixture(directory, store, store.options());
  }

  @AfterAll
  static void stop() {
    lake.close();
    store.close();
    memory.close();
  }

  @Test
  void aReplacementOfUnknownLengthFailsAReadThatWasPlannedWithTheOldOne() {
    memory.bucket.write(ROOT + "stale/f", "old");
    lake.load();
    memory.bucket.write(ROOT + "stale/f", "longer");
    lake.list(lake.s3, "stale/");
    memory.between((request, bucket) -> {
      Answer answer = bucket.get();
      Map<String, String> headers = new HashMap<>(answer.headers());
      headers.computeIfPresent("content-range", (name, range) -> "bytes 0-2/*");
      return new Answer(answer.status(), headers, answer.body());
    });

    assertThatThrownBy(() ->
            lake.s3.getObjectAsBytes(
                get -> get.bucket(lake.bucket).key(ROOT + "stale/f").range("bytes=0-2")))
        .hasMessageContaining("was replaced in its store");
  }

  @Test
  void aWriteThatTheStoreDoesNotImplementKeepsNoLease() {
    memory.bucket.write(ROOT + "refused/a", "a");
    lake.load();
    memory.between((request, bucket) -> request.changes() ? Answer.of(501, "") : bucket.get());
    assertThatThrownBy(() -> lake.put(lake.s3, "refused/b", "b"))
        .hasMessageContaining("Status Code: 501");
    long served = lake.servedPages();

    assertThat(lake.list(lake.s3, "refused/")).hasSize(1);

    assertThat(lake.servedPages()).isEqualTo(served + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {408, 429})
  void aWriteThatArrivesAfterAProxyHasGivenUpIsListed(int status) {
    String directory = "late-" + status + "/";
    memory.bucket.write(ROOT + directory + "a", "a");
    lake.load();
    memory.between((request, bucket) -> request.changes() ? Answer.of(status, "") : bucket.get());

    assertThatThrownBy(() -> lake.put(lake.s3, directory + "b", "b"))
        .hasMessageContaining("Status Code: " + status);
    assertThat(lake.list(lake.s3, directory)).hasSize(1);
    memory.bucket.write(ROOT + directory + "b", "b");

    assertThat(lake.list(lake.s3, directory)).hasSize(2);
  }
}
