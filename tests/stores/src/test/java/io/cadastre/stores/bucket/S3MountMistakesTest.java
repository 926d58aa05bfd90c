package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class S3MountMistakesTest {
  @Test
  void aBucketThatDoesNotExistIsNotToldAsAnOutage(@TempDir Path directory) {
    try (S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = TestMaster.in(directory.resolve("master")).start()) {
      MountOptions options = MountOptions.DEFAULT.withProperties(bucket.options());
      assertThatThrownBy(() -> master.client().mount("/m", "s3://no-such-bucket/", options))
          .isInstanceOfSatisfying(
              MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND))
          .hasMessageContaining("NoSuchBucket");
    }
  }

  @Test
  void anUpdateWithAWrongOptionLeavesTheMountUsable(@TempDir Path directory) {
    try (S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = TestMaster.in(directory.resolve("master")).start()) {
      bucket.write("f", 1);
      MetadataClient client = master.client();
      client.mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(bucket.options()));

      Map.of(
              "s3.acl",
              "owner",
              "s3.ranges",
              "always",
              "s3.rnages",
              "off",
              "requests.per.second",
              "x")
          .forEach((name, value) ->
              assertThatThrownBy(() ->
                      client.updateMount("/m", MountChanges.NONE.withSet(Map.of(name, value))))
                  .isInstanceOf(MetadataException.class)
                  .hasMessageContaining(name));

      MountChanges sameKeys = MountChanges.NONE.withSet(bucket.options());
      assertThat(client.updateMount("/m", sameKeys).value().getNotice()).isEmpty();
      client.updateMount("/m", MountChanges.NONE.withSet(Map.of("s3.ranges", "off")));
      assertThat(client.getStatus("/m/f").value().getSize()).isOne();
    }
  }

  @Test
  void aPrefixWithNothingBelowItIsMountedWithANotice(@TempDir Path directory) {
    try (S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master = TestMaster.in(directory.resolve("master")).start()) {
      bucket.write("full/f", 1);
      MountOptions options = MountOptions.DEFAULT.withProperties(bucket.options());
      MetadataClient client = master.client();
      assertThat(client.mount("/typo", bucket.uri() + "/ful", options).value().getNotice())
          .contains("Nothing exists below s3://", "/ful yet");
      assertThat(client.mount("/m", bucket.uri() + "/full", options).value().getNotice()).isEmpty();
      assertThat(
              client
                  .mount("/new", bucket.uri() + "/new", options.withWritable(true))
                  .value()
                  .getNotice())
          .isEmpty();
    }
  }

  @Test
  void theSchemesOfGoogleAndOzoneAreRefusedWithTheWayToReachThem() {
    UnderFileSystems stores = new UnderFileSystems();
    assertThatThrownBy(() -> stores.open("gs://bucket/a", Map.of()))
        .hasMessageContainingAll("s3://BUCKET/PATH", "s3.endpoint=https://storage.googleapis.com");
    for (String uri : List.of("ofs://om/volume/bucket", "o3fs://bucket.volume.om/")) {
      assertThatThrownBy(() -> stores.open(uri, Map.of()))
          .hasMessageContainingAll("s3://BUCKET/PATH", "S3 gateway");
    }
  }
}
