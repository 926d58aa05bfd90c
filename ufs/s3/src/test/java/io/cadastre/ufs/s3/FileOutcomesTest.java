package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is told of a new file when answers are lost, or nobody keeps conditions. */
class FileOutcomesTest {
  private final AtomicInteger puts = new AtomicInteger();
  private MemoryS3 server;
  private UfsFiles files;

  private void start(boolean keepsConditions, String believed) {
    server = new MemoryS3(new MemoryBucket(keepsConditions, 404));
    Map<String, String> options = S3Server.options(server.endpoint());
    options.put("s3.conditions", believed);
    options.put("s3.retries.max", "1");
    files = new UnderFileSystems().openFiles("s3://bucket/root", UfsSettings.of(options));
  }

  @AfterEach
  void stop() {
    files.close();
    server.close();
  }

  private boolean create(String text) {
    return files.create(
        "d/f", text.getBytes(StandardCharsets.UTF_8), StoreDeadline.after(Duration.ofSeconds(30)));
  }

  /** The first so many uploads are carried out, and nobody hears of it. */
  private void loseAnswers(int first) {
    server.between((request, store) -> {
      Answer answer = store.get();
      return request.method().equals("PUT") && puts.incrementAndGet() <= first ? null : answer;
    });
  }

  @Test
  void whoseAnswerWasLostHasMadeItAllTheSame() {
    start(true, "on");
    loseAnswers(1);
    assertThat(create("own")).isTrue();
    assertThat(puts).hasValue(2);
    assertThat(create("later")).isFalse();
    assertThat(server.bucket.contents("root/")).isEqualTo(Map.of("root/d/f", "own"));
  }

  @Test
  void aListingShowsWhichFilesAreArchived() {
    start(true, "on");
    StoreDeadline deadline = StoreDeadline.after(Duration.ofSeconds(30));
    create("cold");
    files.create("d/g", new byte[1], deadline);
    server.bucket.archive("root/d/f");
    assertThat(files.list("d", deadline))
        .map(UfsFiles.Entry::isArchived)
        .containsExactly(true, false);
  }

  @Test
  void whatNobodyAnsweredIsUnknown() {
    start(true, "on");
    loseAnswers(2);
    assertThatThrownBy(() -> create("own"))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isEqualTo(Kind.UNKNOWN));
  }

  @Test
  void withoutConditionsANameIsLookedForFirst() {
    start(false, "auto");
    server.bucket.write("root/d/f", "another's");
    assertThat(create("own")).isFalse();
    assertThat(server.bucket.contents("root/")).isEqualTo(Map.of("root/d/f", "another's"));
  }
}
