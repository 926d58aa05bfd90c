package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What each value of {@code s3.ranges} costs on a store that lists like S3. */
class RangeRequestsTest {
  private static final int FILES = 3_000;
  private static final int RANGES = 24;

  private final MemoryBucket bucket = new MemoryBucket();
  private final MemoryS3 s3 = new MemoryS3(bucket);

  @AfterEach
  void stop() {
    s3.close();
  }

  @Test
  void aTableNeedsOnlyTheProbe() {
    write(i -> "p=" + i / 30 + "/part-" + i);

    assertThat(requests("auto")).isEqualTo(requests("on") + 1);
    assertThat(requests("off")).isGreaterThan(FILES / 30);
  }

  @Test
  void aDeepTreeAlsoNeedsOneRequestForEachLevelOfTheLastKey() {
    write(i -> "t/y=" + i / 1_000 + "/d=" + i / 10 + "/part-" + i);

    assertThat(requests("auto")).isEqualTo(requests("on") + 1 + 4);
  }

  @Test
  void anotherValueIsRefused() {
    assertThatThrownBy(() -> requests("always"))
        .hasMessageContainingAll("s3.ranges", "always", "auto, on or off");
  }

  private void write(IntFunction<String> key) {
    for (int i = 0; i < FILES; i++) {
      bucket.write(key.apply(i), "");
    }
  }

  /** Lists the bucket as a flat load does. */
  private long requests(String ranges) {
    Map<String, String> options =
        Map.of(
            "s3.endpoint", s3.endpoint().toString(), "s3.anonymous", "true", "s3.ranges", ranges);
    StoreDeadline deadline = StoreDeadline.after(Duration.ofMinutes(3));
    try (UnderFileSystem store = new UnderFileSystems().open("s3://bucket/", options)) {
      List<String> points = new ArrayList<>(store.splitPoints("", RANGES, deadline));
      points.add(null);
      int files = 0;
      for (int i = 0; i < points.size(); i++) {
        String after = i == 0 ? "" : points.get(i - 1);
        try (UfsFlatListing listing = store.listFlat("", after, points.get(i), deadline)) {
          UfsFlatListing.Page page;
          do {
            page = listing.next(deadline);
            files += page.entries().size();
          } while (!page.last());
        }
      }
      assertThat(files).isEqualTo(FILES);
      return store.requests().total();
    }
  }
}
