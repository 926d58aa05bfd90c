package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store's response does not say is unknown: never zero, unchanged or done. */
class IncompleteResponsesTest {
  private static final Instant WRITTEN = Instant.parse("2026-11-29T10:15:30.400Z");

  private final MemoryBucket bucket = new MemoryBucket(true, 404, InstantSource.fixed(WRITTEN));
  private final MemoryS3 server = new MemoryS3(bucket);
  private final UnderFileSystem store = server.open("root", Map.of("s3.retries.max", "0"));

  private enum Head {
    WITHOUT_LENGTH,
    WITHOUT_ETAG,
    WITHOUT_TIME,
    COMPRESSED_BY_A_PROXY,
    DECOMPRESSED,
    OF_SWIFT,

    /** Swift's copy of a multipart object keeps the source's ETag, but not in listings. */
    OF_COPY_IN_SWIFT;

    void change(Map<String, String> headers) {
      switch (this) {
        case WITHOUT_LENGTH -> headers.remove("content-length");
        case WITHOUT_ETAG -> headers.remove("etag");
        case WITHOUT_TIME -> headers.remove("last-modified");
        case COMPRESSED_BY_A_PROXY -> {
          headers.put("etag", "W/" + headers.get("etag"));
          headers.put("content-length", "3");
        }
        case DECOMPRESSED -> {
          headers.remove("content-length");
          headers.remove("content-encoding");
          headers.remove("etag");
        }
        case OF_SWIFT -> {
          headers.put("x-trans-id", "tx1");
          headers.put("last-modified", BucketWire.HTTP_DATE.format(WRITTEN.plusSeconds(1)));
        }
        case OF_COPY_IN_SWIFT -> {
          OF_SWIFT.change(headers);
          if (!headers.get("etag").contains("-")) {
            headers.put("etag", "\"0123456789abcdef0123456789abcdef-1\"");
          }
        }
      }
    }
  }

  @BeforeEach
  void write() {
    for (String key : new String[] {"root/d/f", "root/d/g"}) {
      bucket.write(key, "contents".getBytes(UTF_8), Map.of("content-encoding", "gzip"));
    }
  }

  @AfterEach
  void stop() {
    store.close();
    server.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private void changeHeads(Consumer<Map<String, String>> change) {
    server.between((request, real) -> changed(request.method(), real.get(), change));
  }

  private static Answer changed(
      String method, Answer answer, Consumer<Map<String, String>> change) {
    if (!method.equals("HEAD") || answer.status() != 200) {
      return answer;
    }
    Map<String, String> headers = new HashMap<>(answer.headers());
    change.accept(headers);
    return new Answer(200, headers, answer.body());
  }

  private UfsStatus listed(String path) {
    return store.status(path, soon()).orThrow().orElseThrow();
  }

  @ParameterizedTest
  @EnumSource
  void anInexactHeadGivesTheStatusOfTheListing(Head head) {
    UfsStatus listed = listed("d/f");
    changeHeads(head::change);

    assertThat(store.fileStatus("d/f", soon()).orThrow()).contains(listed);
  }

  @ParameterizedTest
  @EnumSource
  void aRenameAfterAnInexactHeadKeepsTheObjects(Head head) {
    changeHeads(head::change);

    assertThat(store.rename("d/f", "d/h", null, soon())).isEqualTo(listed("d/h"));
    store.rename("d", "e", null, soon());

    assertThat(bucket.contents("")).containsOnlyKeys("root/e/g", "root/e/h");
    assertThat(bucket.objects("").values())
        .allSatisfy(copy -> {
          assertThat(copy.text()).isEqualTo("contents");
          assertThat(copy.attributes().headers()).containsEntry("content-encoding", "gzip");
        });
  }

  @Test
  void aHeadAndAListingOfTwoVersionsAreNotCombined() {
    changeHeads(headers -> {
      headers.remove("content-length");
      bucket.write("root/d/f", "replaced");
    });

    assertThatThrownBy(() -> store.isHalfRenamed("d/f", "d/g", soon()))
        .hasMessageContaining("changed while it was being read");
  }

  @Test
  void aRefusedHeadCostsOneListAndIsNotRepeated() {
    server.between(
        (request, real) -> request.method().equals("HEAD") ? Answer.of(400, "") : real.get());

    assertThat(store.fileStatus("d/f", soon())).isInstanceOf(StoreLookup.Present.class);
    assertThat(store.requests().of(StoreRequests.Kind.HEAD)).isOne();
    assertThat(store.requests().of(StoreRequests.Kind.LIST)).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html><body>Please log in</body></html>"})
  void aBatchWithoutAResultHasDeletedNothing(String body) {
    server.between((request, real) ->
        request.operation() == BucketOperation.DELETE_OBJECTS ? Answer.of(200, body) : real.get());

    store.deleteRecursive("d", soon());

    assertThat(bucket.contents("")).isEmpty();
  }

  @Test
  void aWebPageDoesNotConfirmADelete() {
    server.between((request, real) ->
        request.operation() == BucketOperation.DELETE_OBJECT
            ? Answer.of(200, "<!DOCTYPE html><HTML>Please log in</HTML>")
            : real.get());

    assertThatThrownBy(() -> store.delete("d/f", null, soon())).isInstanceOf(UfsException.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE_UPLOAD", "COPY_PART"})
  void aCopyWithoutAResultFailsAndKeepsItsOriginal(BucketOperation operation) {
    server.between(
        (request, real) -> request.operation() == operation ? Answer.of(200, "") : real.get());

    assertThatThrownBy(() -> store.rename("d/f", "d/h", null, soon()))
        .isInstanceOf(UfsException.class)
        .hasMessageContaining("The store's response has no ");
    assertThat(bucket.contents("")).containsOnlyKeys("root/d/f", "root/d/g");
  }

  @Test
  void withoutEtagsAnotherObjectOfTheSameSizeIsNotTakenForTheCopy() {
    server.between((request, real) -> {
      Answer answer = changed(request.method(), real.get(), Head.WITHOUT_ETAG::change);
      if (request.operation() == BucketOperation.COMPLETE_UPLOAD) {
        bucket.write("root/d/h", "stranger");
      }
      return request.operation() == BucketOperation.COMPLETE_UPLOAD
              || request.operation() == BucketOperation.LIST_OBJECTS
          ? Answer.of(200, new String(answer.body(), UTF_8).replaceAll("<ETag>.*?</ETag>", ""))
          : answer;
    });

    assertThatThrownBy(() -> store.rename("d/f", "d/h", null, soon()))
        .hasMessageContaining("was overwritten by another program");
    assertThat(bucket.contents("")).containsEntry("root/d/f", "contents");
  }
}
