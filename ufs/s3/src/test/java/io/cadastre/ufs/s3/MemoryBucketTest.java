package io.cadastre.ufs.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bucket's modes and copy rules. If one stopped working, other tests would pass vacuously. */
class MemoryBucketTest {
  private static final String COPY_A = "x-amz-copy-source: bucket/a";
  private static final Map<String, String> INHERITED =
      Map.of("x-amz-meta-k", "v", "content-type", "text/csv", "cache-control", "no-cache");
  private static final Map<String, String> NOT_INHERITED =
      Map.of(
          "x-amz-server-side-encryption", "aws:kms",
          "x-amz-server-side-encryption-aws-kms-key-id", "key",
          "x-amz-server-side-encryption-bucket-key-enabled", "true",
          "x-amz-storage-class", "STANDARD_IA",
          "x-amz-website-redirect-location", "/elsewhere",
          "x-amz-object-lock-mode", "GOVERNANCE",
          "x-amz-object-lock-retain-until-date", "2100-01-01T00:00:00Z",
          "x-amz-object-lock-legal-hold", "ON");

  private Instant now = Instant.ofEpochMilli(1500);
  private final MemoryBucket bucket = new MemoryBucket(true, 404, () -> now);

  @BeforeEach
  void writeSource() {
    bucket.write("a", "content");
  }

  @Test
  void aCopyInheritsOnlyMetadataAndTagsAndAMultipartCopyNothing() {
    Map<String, String> headers = new HashMap<>(INHERITED);
    headers.putAll(NOT_INHERITED);
    headers.put("x-amz-tagging", "team=a%20b");
    bucket.write("a", new byte[1], headers);
    assertThat(send("HEAD a", "").headers())
        .containsAllEntriesOf(NOT_INHERITED)
        .containsEntry("x-amz-tagging-count", "1");

    send("PUT copy", "", COPY_A, "x-amz-meta-k: ignored");
    StoredAttributes copied = object("copy").attributes();
    assertThat(copied.tags()).isEqualTo(Map.of("team", "a b"));
    assertThat(copied.headers().entrySet())
        .containsAll(INHERITED.entrySet())
        .doesNotContainAnyElementsOf(NOT_INHERITED.entrySet());

    send("PUT plain", "");
    send(
        "PUT copy",
        "",
        COPY_A,
        "x-amz-metadata-directive: REPLACE",
        "x-amz-tagging-directive: REPLACE");
    assertThat(object("copy").attributes()).isEqualTo(object("plain").attributes());
    copyInParts("parts");
    assertThat(object("parts").attributes()).isEqualTo(object("plain").attributes());
  }

  @Test
  void aCopyKeepsItsEtagUnlessTheBucketUsesKms() {
    send("PUT b", "", COPY_A);
    assertThat(object("b").etag()).isEqualTo(object("a").etag());
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    send("PUT b", "", COPY_A);
    send("PUT c", "", COPY_A);
    assertThat(bucket.objects("").values()).extracting(StoredObject::etag).doesNotHaveDuplicates();
  }

  @Test
  void thePolicyDeniesEveryWriteWithoutTheEncryptionHeader() {
    bucket.faults().enable(BucketMode.ENCRYPTION_REQUIRED);
    assertThat(status("PUT b")).isEqualTo(403);
    assertThat(status("PUT b", COPY_A)).isEqualTo(403);
    assertThat(status("POST b?uploads")).isEqualTo(403);
    assertThat(status("PUT b", "x-amz-server-side-encryption: aws:kms")).isEqualTo(200);
  }

  @Test
  void anArchivedObjectNeedsARestoreWhichItsCopyDoesNotInherit() {
    bucket.archive("a");
    assertThat(text(send("PUT b", "", COPY_A))).contains("InvalidObjectState");
    bucket.restore("a");
    assertThat(status("PUT b", COPY_A, "x-amz-storage-class: GLACIER")).isEqualTo(200);
    assertThat(status("GET b")).isEqualTo(403);
  }

  @Test
  void keysOfABatchFailIndividually() {
    List.of("denied", "deleted", "last").forEach(key -> bucket.write(key, key));
    bucket.faults().denyDelete("denied");
    bucket.faults().enable(BucketMode.FAILING_DELETES);
    String batch =
        """
        <Delete>
          <Object><Key>a</Key><ETag>other</ETag></Object>
          <Object><Key>denied</Key></Object>
          <Object><Key>deleted</Key></Object>
          <Object><Key>last</Key></Object>
        </Delete>
        """;
    assertThat(BucketWire.parse(send("POST ?delete", batch).body(), "Error"))
        .extracting(error -> error.get("Code"))
        .containsExactly("PreconditionFailed", "AccessDenied", "InternalError");
    assertThat(bucket.objects("")).containsOnlyKeys("a", "denied", "last");
    send("POST ?delete", batch);
    assertThat(bucket.objects("")).containsOnlyKeys("a", "denied");
  }

  @Test
  void everyChangeChecksItsCondition() {
    bucket.write("b", "old");
    for (String condition : List.of("if-none-match: *", "if-match: other")) {
      assertThat(status("PUT b", condition)).isEqualTo(412);
      assertThat(status("PUT b", COPY_A, condition)).isEqualTo(412);
      assertThat(copyInParts("b", condition).status()).isEqualTo(412);
    }
    assertThat(status("DELETE b", "if-match: other")).isEqualTo(412);
    assertThat(object("b").text()).isEqualTo("old");
    assertThat(copyInParts("b", "if-match: " + object("b").etag()).status()).isEqualTo(200);
  }

  @Test
  void aConflictPassesOnRetry() {
    bucket.faults().enable(BucketMode.CONFLICTS);
    assertThat(Stream.generate(() -> status("PUT b", "if-none-match: *")).limit(4))
        .containsExactly(409, 200, 409, 412);
  }

  @Test
  void aSlowCompletionTakesEffectAfterItsClientGaveUp() {
    bucket.faults().enable(BucketMode.SLOW_COMPLETION);
    assertThat(copyInParts("b").status()).isEqualTo(504);
    assertThat(status("HEAD b")).isEqualTo(404);
    now = now.plusSeconds(60);
    assertThat(text(send("GET b", "", "range: bytes=-4"))).isEqualTo("tent");
    assertThat(object("b").modified()).isEqualTo(Instant.ofEpochSecond(1));
  }

  @Test
  void partCopiesCanBeUnsupported() {
    bucket.faults().enable(BucketMode.NO_PART_COPY);
    String id = field(send("POST b?uploads", ""), "UploadId");
    assertThat(status("PUT b?partNumber=1&uploadId=" + id, COPY_A)).isEqualTo(501);
  }

  @Test
  void credentialsExpireMidway() {
    bucket.faults().expireCredentials(1, 2);
    assertThat(Stream.generate(() -> status("GET a")).limit(4)).containsExactly(200, 400, 400, 200);
    bucket.faults().enable(BucketMode.EXPIRING_CREDENTIALS);
    assertThat(Stream.generate(() -> status("GET a")).limit(BucketFaults.CREDENTIAL_REQUESTS))
        .containsOnlyOnce(400);
  }

  @Test
  void theRequestsOfAMasterAreRecognized() {
    List<Request> causes = new CopyOnWriteArrayList<>();
    bucket.observe((key, before, after, cause) -> causes.add(cause));
    try (MemoryS3 server = new MemoryS3(bucket);
        UnderFileSystem store = server.open("", Map.of())) {
      store.deleteRecursive("a", StoreDeadline.after(Duration.ofMinutes(1)));
    }
    assertThat(causes).isNotEmpty().allMatch(Request::isFromMaster);
  }

  private Answer copyInParts(String key, String... conditions) {
    String upload = key + "?uploadId=" + field(send("POST " + key + "?uploads", ""), "UploadId");
    String etag = field(send("PUT " + upload + "&partNumber=1", "", COPY_A), "ETag");
    String part = "<Part><PartNumber>1</PartNumber><ETag>" + etag + "</ETag></Part>";
    return send("POST " + upload, BucketWire.element("CompleteMultipartUpload", part), conditions);
  }

  private Answer send(String line, String body, String... headerLines) {
    Map<String, List<String>> headers = new HashMap<>();
    for (String header : headerLines) {
      String[] sides = header.split(": ", 2);
      headers.put(sides[0], List.of(sides[1]));
    }
    String[] words = line.split(" ", 2);
    return bucket.answer(
        Request.of(words[0], URI.create("/bucket/" + words[1]), headers, body.getBytes(UTF_8)));
  }

  private int status(String line, String... headers) {
    return send(line, "", headers).status();
  }

  private StoredObject object(String key) {
    return bucket.object(key).orElseThrow();
  }

  private static String text(Answer answer) {
    return new String(answer.body(), UTF_8);
  }

  private static String field(Answer answer, String name) {
    return text(answer).split("</?" + name + ">", 3)[1];
  }
}
