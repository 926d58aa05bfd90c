package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Recursive deletes of what cannot be deleted like all else. */
class DeletesTest {
  private final MemoryBucket bucket = new MemoryBucket(true, 404);
  private final MemoryS3 server = new MemoryS3(bucket);
  private final UnderFileSystem store = server.open("root", Map.of());

  @AfterEach
  void stop() {
    store.close();
    server.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(60));
  }

  private void write(String... keys) {
    for (String key : keys) {
      bucket.write("root/" + key, key);
    }
  }

  private void assertDeleteEnds(Kind kind) {
    assertThatThrownBy(() -> store.deleteRecursive("d", soon()))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).as(e.getMessage()).isEqualTo(kind));
  }

  @Test
  void keysThatXmlCannotSayAreDeletedAndMovedWithTheOthers() {
    String[] odd = {"d/a\u0001b", "d/\uffff", "d/\t\r\n", "d/<&>\"'", "d/\ud83d\ude00", "d/ok"};
    write(odd);
    write("d", "keep");
    store.deleteRecursive("d", soon());
    assertThat(bucket.contents("root/").keySet()).containsExactly("root/keep");
    write(odd);
    store.rename("d", "e", null, soon());
    assertThat(bucket.contents("root/d")).isEmpty();
    assertThat(bucket.contents("root/e/")).hasSize(odd.length);
  }

  @Test
  void aMarkerWhoseResponseWasLostDoesNotFailADelete() {
    write("d/f");
    AtomicInteger writes = new AtomicInteger();
    server.between((request, answer) ->
        request.method().equals("PUT")
                && writes.incrementAndGet() == 1
                && answer.get().status() == 200
            ? MemoryBucket.Answer.error(503, "ServiceUnavailable")
            : answer.get());
    store.delete("d/f", null, soon());
    assertThat(writes).hasValue(2);
    assertThat(bucket.contents("root/").keySet()).containsExactly("root/d/");
  }

  @Test
  void whatMayNotBeDeletedIsToldAsDeniedOnceNothingElseIsLeft() {
    write("d/a", "d/kept", "d/kept too", "d/z");
    bucket.faults().denyDelete("root/d/kept");
    bucket.faults().denyDelete("root/d/kept too");
    assertDeleteEnds(Kind.UNKNOWN);
    assertThat(bucket.contents("root/").keySet()).containsExactly("root/d/kept", "root/d/kept too");
    // Whoever settles the first one repeats it, and must learn that it will never end.
    assertDeleteEnds(Kind.DENIED);
  }

  @Test
  void aSingleKeyThatMayNotBeDeletedIsDeniedToo() {
    write("d/a\u0001b", "d/x", "d/y");
    bucket.faults().denyDelete("root/d/a\u0001b");
    assertDeleteEnds(Kind.UNKNOWN);
    assertDeleteEnds(Kind.DENIED);
    assertThat(bucket.contents("root/").keySet()).containsExactly("root/d/a\u0001b");
  }
}
