package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renames whose copy is not what was copied. */
class WrongCopiesTest {
  private static final Duration SLOW_MARKER = Duration.ofMillis(300);

  private final MemoryBucket bucket = new MemoryBucket(true, 404);
  private final MemoryS3 server = new MemoryS3(bucket);
  private final UnderFileSystem store = server.open("root", Map.of("s3.conditions", "on"));

  @BeforeEach
  void write() {
    bucket.write("root/f", "precious");
  }

  @AfterEach
  void stop() {
    store.close();
    server.close();
  }

  private void assertRenameEnds(Kind kind) {
    StoreDeadline soon = StoreDeadline.after(Duration.ofSeconds(60));
    assertThatThrownBy(() -> store.rename("f", "g", null, soon))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind))
        .hasMessageContaining("has 5 bytes instead of 8; the original was kept");
  }

  private static boolean copies(Request request) {
    return request.headers().containsKey("x-amz-copy-source");
  }

  @Test
  void aWrongCopyIsTakenBackSoThatNobodyMeetsItLater() {
    server.between(this::copyWrongly);
    assertRenameEnds(Kind.REFUSED);
    assertThat(bucket.contents("")).containsExactly(Map.entry("root/f", "precious"));
  }

  /** And tells the etag of what was made. */
  private Answer copyWrongly(Request request, Supplier<Answer> store) {
    if (!copies(request)) {
      return store.get();
    }
    bucket.write(request.key(), "wrong");
    String etag =
        bucket
            .answer(new Request("HEAD", request.key(), Map.of(), Map.of(), new byte[0]))
            .headers()
            .get("etag");
    return Answer.of(200, "<CopyObjectResult><ETag>" + etag + "</ETag></CopyObjectResult>");
  }

  @Test
  void whatAnotherProgramHasPutInPlaceOfTheCopyStays() {
    server.between((request, store) -> {
      Answer answer = store.get();
      if (copies(request)) {
        bucket.write("root/g", "other");
      }
      return answer;
    });
    assertRenameEnds(Kind.UNKNOWN);
    assertThat(bucket.contents(""))
        .containsExactly(Map.entry("root/f", "precious"), Map.entry("root/g", "other"));
  }

  /** Like SeaweedFS, the store loses a marker if a key below it is written at the same time. */
  @Test
  void aMarkerIsCopiedBeforeTheKeysBelowIt() {
    for (String key : List.of("p/", "p/f", "p/q/", "p/q/r/f")) {
      bucket.write("root/d/" + key, "");
    }
    List<String> begun = new CopyOnWriteArrayList<>();
    server.between((request, store) -> {
      String key = request.key();
      if (!copies(request)) {
        return store.get();
      }
      begun.add(key);
      Answer answer = store.get();
      if (key.endsWith("/")) {
        LockSupport.parkNanos(SLOW_MARKER.toNanos());
        if (begun.stream().anyMatch(other -> other.startsWith(key) && !other.equals(key))) {
          bucket.remove(key);
        }
      }
      return answer;
    });

    store.rename("d", "e", null, StoreDeadline.after(Duration.ofSeconds(60)));

    assertThat(bucket.contents("root/e/"))
        .containsOnlyKeys("root/e/p/", "root/e/p/f", "root/e/p/q/", "root/e/p/q/r/f");
  }
}
