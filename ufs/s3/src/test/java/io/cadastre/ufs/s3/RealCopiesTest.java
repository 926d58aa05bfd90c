package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.cadastre.ufs.s3.RealS3.Limit;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;

/** Copies on real servers, none of which knows annotations. */
class RealCopiesTest {
  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void renamesKeepContentsAndAttributes(RealS3 kind, @TempDir Path directory) {
    try (RealS3Server server = kind.start(directory)) {
      renameTwice(server, 100, "5MB", "5MB");
      assertThat(renameTwice(server, 11 << 20, "5MB", "5MB")).endsWith("-3\"");
      renameTwice(server, 11 << 20, "5MB", "128MB");
    }
  }

  /** Swift turns an underscore into a hyphen when it completes an upload. */
  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void renamesKeepTheNamesOfMetadata(RealS3 kind, @TempDir Path directory) {
    try (RealS3Server server = kind.start(directory)) {
      S3Client s3 = server.client();
      String bucket = server.newBucket();
      for (int size : List.of(100, 6 << 20)) {
        s3.putObject(
            put -> put.bucket(bucket).key("a").metadata(Map.of("job_id", "7")),
            RequestBody.fromBytes(new byte[size]));
        Map<String, String> stored = s3.headObject(head -> head.bucket(bucket).key("a")).metadata();

        rename(server, bucket, "5MB", "a", "b" + size);

        assertThat(s3.headObject(head -> head.bucket(bucket).key("b" + size)).metadata())
            .containsAllEntriesOf(stored);
      }
    }
  }

  /** The first rename makes a multipart object, whose ETag some servers mishandle. */
  @ParameterizedTest
  @MethodSource(RealS3.SELECTED)
  void theCopyOfACopyCanBeRenamedAndDeleted(RealS3 kind, @TempDir Path directory) {
    try (RealS3Server server = kind.start(directory)) {
      String bucket = server.newBucket();
      for (String key : List.of("a/f", "a/g", "a/h")) {
        server.client().putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(key));
        rename(server, bucket, "5MB", key, key + "2");
      }
      try (UnderFileSystem store =
          new UnderFileSystems().open("s3://" + bucket, UfsSettings.of(server.options()))) {
        StoreDeadline soon = StoreDeadline.afterMillis(120_000);
        store.delete("a/f2", fingerprint(store, "a/f2", soon), soon);
        store.rename("a", "b", null, soon);
        store.delete("b/g2", fingerprint(store, "b/g2", soon), soon);
        store.rename("b", "c", null, soon);
        store.rename("c/h2", "h", fingerprint(store, "c/h2", soon), soon);
      }
      assertThat(server.client().listObjectsV2(list -> list.bucket(bucket)).contents())
          .extracting(S3Object::key)
          .containsExactly("c/", "h");
    }
  }

  private static String fingerprint(UnderFileSystem store, String path, StoreDeadline soon) {
    return store.status(path, soon).orThrow().orElseThrow().fingerprint();
  }

  /** Renames a file and then its directory, with these values of the option. Returns the ETag. */
  private static String renameTwice(RealS3Server server, int size, String first, String second) {
    byte[] bytes = new byte[size];
    new Random(1).nextBytes(bytes);
    S3Client s3 = server.client();
    String bucket = server.newBucket();
    boolean tagged = !server.kind().has(Limit.NO_TAGS);
    s3.putObject(
        put ->
            put.bucket(bucket)
                .key("d/f")
                .contentType("text/csv")
                .metadata(Map.of("team", "sales"))
                .tagging(tagged ? "class=pay%20roll" : null),
        RequestBody.fromBytes(bytes));

    rename(server, bucket, first, "d/f", "d/g");
    rename(server, bucket, second, "d", "e");

    ResponseBytes<GetObjectResponse> copy =
        s3.getObjectAsBytes(get -> get.bucket(bucket).key("e/g"));
    assertThat(Arrays.equals(copy.asByteArray(), bytes)).isTrue();
    if (!server.kind().has(Limit.NO_CONTENT_TYPES)) {
      assertThat(copy.response().contentType()).isEqualTo("text/csv");
    }
    assertThat(
            s3.headObject(head -> head.bucket(bucket).key("e/g"))
                .sdkHttpResponse()
                .firstMatchingHeader("x-amz-meta-team"))
        .contains("sales");
    if (tagged) {
      assertThat(s3.getObjectTagging(get -> get.bucket(bucket).key("e/g")).tagSet())
          .extracting(Tag::key, Tag::value)
          .containsExactly(tuple("class", "pay roll"));
    }
    assertThat(s3.listObjectsV2(list -> list.bucket(bucket)).contents())
        .extracting(S3Object::key)
        .isEqualTo(
            server.kind().has(Limit.REAL_DIRECTORIES) ? List.of("e/", "e/g") : List.of("e/g"));
    return copy.response().eTag();
  }

  private static void rename(
      RealS3Server server, String bucket, String singleCopyMax, String source, String destination) {
    Map<String, String> options = server.options();
    options.put("s3.single.copy.max", singleCopyMax);
    try (UnderFileSystem store =
        new UnderFileSystems().open("s3://" + bucket, UfsSettings.of(options))) {
      store.rename(source, destination, null, StoreDeadline.afterMillis(120_000));
    }
  }
}
