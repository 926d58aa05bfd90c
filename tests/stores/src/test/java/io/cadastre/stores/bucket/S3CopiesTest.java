package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.ufs.s3.BucketMode;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.StoredObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A renamed object has the attributes of its original, and a fingerprint of its own. */
class S3CopiesTest extends AbstractMountedBucketTest {
  private static final String ENCRYPTION = "x-amz-server-side-encryption";
  private static final String KEY = ENCRYPTION + "-aws-kms-key-id";

  @Test
  void theFilesOfARenamedDirectoryCanBeRenamedAndDeleted() {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    start("attempt/a", "attempt/day=1/b");

    client.rename("/m/attempt", "/m/task", false);
    client.rename("/m/task/a", "/m/a", false);
    deleteTree("/m/task");

    assertThat(files()).containsExactly("a");
  }

  /** The rename records this object's ETag, but must not treat the object as its copy. */
  @Test
  void aCopyThatAnotherWriterReplacesWithEqualSizeLeavesBothEntriesExact() {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    start("d/f");
    String original = client.getStatus("/m/d/f").value().getFingerprint();
    AtomicBoolean replaced = new AtomicBoolean();
    s3.between((request, store) -> {
      boolean deleting =
          master.leadership().intents().stepped().stream()
              .anyMatch(rename -> rename.report().getPhase().equals("DELETING"));
      if (deleting && !replaced.getAndSet(true)) {
        write("e/f", "new");
      }
      return store.get();
    });

    client.rename("/m/d", "/m/e", false);

    assertThat(files()).containsExactly("d/f", "e/f");
    assertThat(client.getStatus("/m/d/f").value().getFingerprint()).isEqualTo(original);
    assertThat(client.getStatus("/m/e/f").value().getFingerprint())
        .endsWith(object("e/f").etag().replace("\"", ""));
  }

  /** Their updates do not fit into one journal operation. */
  @Test
  void aRenamedDirectoryWithVeryLargeRowsCanBeDeleted() {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    start(IntStream.range(0, 140).mapToObj(i -> "d/" + i).toArray(String[]::new));
    AttributeChanges large =
        AttributeChanges.NONE.xattr("a", ByteString.copyFrom(new byte[8 << 10]));
    files().forEach(key -> client.setAttributes("/m/" + key, large));

    client.rename("/m/d", "/m/e", false);
    deleteTree("/m/e");

    assertThat(files()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"on, 4", "auto, 4", "auto, 0", "on, 6000000000"})
  void aCopyKeepsAllAttributes(String conditions, long size) {
    Map<String, String> headers =
        new HashMap<>(
            Map.of(
                "content-type",
                "text/csv",
                "content-encoding",
                "gzip",
                "cache-control",
                "no-cache, private",
                "expires",
                "0",
                "x-amz-meta-team",
                "sales",
                "x-amz-storage-class",
                "STANDARD_IA",
                "x-amz-website-redirect-location",
                "/other",
                "x-amz-tagging",
                "class=pay%20roll&a=b%2Bc"));
    headers.putAll(
        Map.of(
            ENCRYPTION,
            "aws:kms",
            KEY,
            "payroll",
            "x-amz-object-lock-legal-hold",
            "ON",
            "x-amz-object-lock-mode",
            "GOVERNANCE",
            "x-amz-object-lock-retain-until-date",
            "2999-01-01T00:00:00Z"));
    bucket.writeLarge("d/f", size == 0 ? "" : "data", size, headers);
    StoredObject original = object("d/f");
    options.put("s3.conditions", conditions);
    start();

    client.rename("/m/d/f", "/m/d/g", false);
    client.rename("/m/d", "/m/e", false);

    assertThat(files()).containsExactly("e/g");
    assertThat(object("e/g").attributes().headers())
        .containsAllEntriesOf(original.attributes().headers());
    assertThat(object("e/g").attributes().tags()).isEqualTo(original.attributes().tags());
  }

  @Test
  void metadataWithoutRoomForAStampIsKept() {
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    bucket.write("d/f", new byte[1], Map.of("x-amz-meta-a", "x".repeat(2_030)));
    StoredObject original = object("d/f");
    start();

    client.rename("/m/d", "/m/e", false);
    client.rename("/m/e/f", "/m/g", false);

    assertThat(files()).containsExactly("g");
    assertThat(object("g").attributes()).isEqualTo(original.attributes());
  }

  @Test
  void aRestoredObjectIsNotArchivedAgain() {
    start("f");
    bucket.archive("f");
    bucket.restore("f");

    assertThat(failure(() -> client.rename("/m/f", "/m/g", false)))
        .hasMessageContaining("change its storage class");

    assertThat(files()).containsExactly("f");
  }

  @Test
  void anEmptyArchivedObjectIsRefusedLikeAnyOther() {
    bucket.write("f", new byte[0]);
    bucket.archive("f");
    options.put("s3.conditions", "auto");
    start();

    assertThat(failure(() -> client.rename("/m/f", "/m/g", false)))
        .hasMessageContaining("the object is archived");

    assertThat(files()).containsExactly("f");
  }

  @Test
  void theMountsKeyEncryptsEveryObjectThatHasNoKey() {
    write("d/plain", "x");
    bucket.write("d/own", new byte[1], Map.of(ENCRYPTION, "aws:kms", KEY, "payroll"));
    bucket.faults().enable(BucketMode.ENCRYPTION_REQUIRED);
    start();
    assertThat(failure(() -> client.createDirectory("/m/new")))
        .hasMessageContaining("s3.encryption");
    options.putAll(Map.of("s3.encryption", "sse-kms", "s3.encryption.key", "lake"));
    mount("/n");

    client.createDirectory("/n/new");
    client.rename("/n/d", "/n/e", false);

    assertThat(List.of("new/", "e/plain", "e/own"))
        .map(key -> object(key).attributes().headers().get(KEY))
        .containsExactly("lake", "lake", "payroll");
  }

  @Test
  void wrongEncryptionOptionsAreRefused() {
    start();
    options.put("s3.encryption", "SSE-C");
    assertThat(failure(() -> mount("/n"))).hasMessageContaining("'SSE-C': expected AES256");
    options.putAll(Map.of("s3.encryption", "AES256", "s3.encryption.key", "lake"));
    assertThat(failure(() -> mount("/n"))).hasMessageContaining("requires s3.encryption=aws:kms");
  }

  @Test
  void aLargeFileIsRenamedWithoutUploadPartCopy() {
    bucket.faults().enable(BucketMode.NO_PART_COPY);
    bucket.writeLarge("f", "data", LARGE, Map.of());
    start();

    client.rename("/m/f", "/m/g", false);

    assertThat(files()).containsExactly("g");
    assertThat(bucket.openUploads()).isEmpty();
  }

  @Test
  void aSmallFileIsRenamedIfTheEndpointCopiesNoPartOfIt() {
    options.remove("s3.conditions");
    start("f");
    s3.between((request, store) ->
        request.operation() == BucketOperation.COPY_PART
            ? MemoryBucket.Answer.error(400, "InvalidRequest")
            : store.get());

    client.rename("/m/f", "/m/g", false);

    assertThat(files()).containsExactly("g");
    assertThat(bucket.openUploads()).isEmpty();
  }

  /** Swift refuses each ETag of a multipart object in a delete. */
  @Test
  void aRefusedDeleteIsRepeatedOnlyForAnUnchangedFile() {
    options.remove("s3.conditions");
    start("a", "b");
    client.rename("/m/a", "/m/unchanged", false);
    client.rename("/m/b", "/m/replaced", false);
    s3.between((request, store) -> {
      if (!request.method().equals("DELETE") || !request.headers().containsKey("if-match")) {
        return store.get();
      }
      if (request.key().endsWith("replaced")) {
        bucket.write(request.key(), "of another program, " + UUID.randomUUID());
      }
      byte[] refusal = MemoryBucket.Answer.error(412, "PreconditionFailed").body();
      return new MemoryBucket.Answer(412, Map.of("x-trans-id", "tx1"), refusal);
    });

    client.delete("/m/unchanged", DeleteOptions.DEFAULT);
    failure(() -> client.delete("/m/replaced", DeleteOptions.DEFAULT));

    assertThat(bucket.contents("")).containsOnlyKeys("replaced");
  }

  @Test
  void anEndpointThatIgnoresNewMetadataRenamesAndAdmitsAFailedUndo() {
    options.remove("s3.conditions");
    bucket.faults().enable(BucketMode.NEW_ETAGS);
    ignoreHeader("x-amz-metadata-directive");
    start("d/a", "d/z");

    client.rename("/m/d", "/m/e", false);
    bucket.archive("e/z");

    assertThat(failure(() -> client.rename("/m/e", "/m/f", false)).code())
        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(files()).containsExactly("e/a", "e/z", "f/a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/m/d", "/m/d/f"})
  void anEndpointThatDropsALegalHoldRenamesNothing(String source) {
    bucket.write("d/f", new byte[1], Map.of("x-amz-object-lock-legal-hold", "ON"));
    ignoreHeader("x-amz-object-lock-legal-hold");
    start();

    assertThat(failure(() -> client.rename(source, "/m/e", false)))
        .hasMessageContaining("legal-hold");

    assertThat(files()).containsExactly("d/f");
  }

  private void ignoreHeader(String name) {
    s3.between((request, store) -> {
      Map<String, String> headers = new HashMap<>(request.headers());
      headers.remove(name);
      return bucket.answer(
          new MemoryBucket.Request(
              request.method(), request.key(), request.query(), headers, request.body()));
    });
  }
}
