package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.FeedIterator;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.FeedJson;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.RealStoreFixture;
import io.cadastre.ufs.s3.RealS3;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Content versions in a real bucket, where a copy can have another ETag than its original. */
@Needs(Tool.MINIO)
class S3FeedTest {
  private RealStoreFixture bucket;
  private TestMaster master;
  private MetadataClient client;
  private String position = FeedStart.EXISTING;

  @BeforeEach
  void start(@TempDir Path directory) {
    bucket = new RealStoreFixture(directory.resolve("store"), RealS3.MINIO);
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal().start();
    client = master.client();
    client.mount(
        "/m",
        bucket.uri(),
        MountOptions.DEFAULT.withWritable(true).withProperties(bucket.options()));
    client.feeds().create("/m", FeedOptions.DEFAULT);
  }

  @AfterEach
  void stop() {
    master.close();
    bucket.close();
  }

  private void writeInParts(String path, String contents) {
    String key = BucketFixture.PREFIX + path;
    String name = "minio-bucket";
    S3Client s3 = bucket.client();
    String id = s3.createMultipartUpload(request -> request.bucket(name).key(key)).uploadId();
    String etag =
        s3.uploadPart(
                request -> request.bucket(name).key(key).uploadId(id).partNumber(1),
                RequestBody.fromString(contents))
            .eTag();
    CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
    s3.completeMultipartUpload(request ->
        request.bucket(name).key(key).uploadId(id).multipartUpload(upload -> upload.parts(part)));
  }

  /** The changes of files since the last call. */
  private List<FeedChange> changes() {
    List<FeedChange> changes = new ArrayList<>();
    FeedIterator iterator = client.feeds().changes("/m", position);
    iterator.forEachRemaining(changes::add);
    position = iterator.position();
    changes.removeIf(change -> change.getInode().getKind() != InodeKind.FILE);
    return changes;
  }

  private void sync() {
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  private static List<String> versions(List<FeedChange> changes) {
    return changes.stream().map(FeedChange::getContentVersion).toList();
  }

  private static String describe(FeedChange change) {
    return FeedJson.kind(change) + " " + change.getPath() + (change.getNewContents() ? " new" : "");
  }

  @Test
  void aRenameIsOnlyRenamedAndKeepsTheVersions() {
    writeInParts("src/large", "1");
    bucket.write("src/small", 1);
    bucket.write("src/twin", 1);
    List<FeedChange> before = changes();
    assertThat(versions(before)).hasSize(3).doesNotHaveDuplicates();

    client.rename("/m/src", "/m/dst", false);
    sync();
    List<FeedChange> after = changes();
    assertThat(after)
        .extracting(S3FeedTest::describe)
        .containsExactly("renamed /m/dst/large", "renamed /m/dst/small", "renamed /m/dst/twin");
    assertThat(after.get(0).getInode().getFingerprint())
        .isNotEqualTo(before.get(0).getInode().getFingerprint());
    assertThat(versions(after)).isEqualTo(versions(before));

    client.rename("/m/dst/twin", "/m/twin", false);
    sync();
    position = FeedStart.EXISTING;
    assertThat(versions(changes())).isEqualTo(versions(before));

    bucket.write("twin", 2);
    sync();
    assertThat(changes()).singleElement().matches(FeedChange::getNewContents);
  }

  @Test
  void aRenameDoesNotHideARewriteOfTheSameSize() {
    writeInParts("src/file", "1");
    List<String> before = versions(changes());
    writeInParts("src/file", "2");
    client.rename("/m/src", "/m/dst", false);
    List<FeedChange> after = changes();
    assertThat(after)
        .extracting(S3FeedTest::describe)
        .containsExactly("renamed /m/dst/file", "changed /m/dst/file new");
    assertThat(before).doesNotContain(after.get(1).getContentVersion());
  }

  @Test
  void anUploadThatASyncFindsBeforeItsCommitIsNewOnce() {
    changes();
    client.createFile("/m/file", FileOptions.DEFAULT.withOverwrite(true));
    bucket.write("file", 1);
    sync();
    client.completeFile("/m/file", CompleteOptions.DEFAULT.withOverwrite(true));
    assertThat(changes()).extracting(S3FeedTest::describe).containsExactly("created /m/file new");
  }
}
