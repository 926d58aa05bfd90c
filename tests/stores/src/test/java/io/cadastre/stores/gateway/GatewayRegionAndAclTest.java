package io.cadastre.stores.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountOptions;
import io.cadastre.gateway.Gateway;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.StoredAttributes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

class GatewayRegionAndAclTest {
  @Test
  void writesGetTheAclOfTheMountAndTheRegionOfTheBucket(@TempDir Path directory)
      throws IOException {
    try (S3StoreFixture store = new S3StoreFixture(directory.resolve("store"));
        MemoryS3 memory = new MemoryS3(new MemoryBucket());
        GatewayFixture lake =
            new GatewayFixture(directory, store, store.options(memory.endpoint()))) {
      Map<String, String> options = new HashMap<>(store.options(memory.endpoint()));
      options.put("s3.acl", "BucketOwnerFullControl");
      lake.master.client().unmount("/m");
      lake.master
          .client()
          .mount(
              "/m",
              store.uri(),
              MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
      memory.between((request, bucket) ->
          request.isFromMaster() || request.headers().get("authorization").contains("/eu-west-2/")
              ? bucket.get()
              : new Answer(301, Map.of("x-amz-bucket-region", "eu-west-2"), new byte[0]));

      // The fixture's gateway has cached the old mount.
      try (Gateway gateway = lake.startGateway(Map.of());
          S3Client s3 =
              GatewayFixture.client(gateway.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
        assertThatThrownBy(() -> lake.put(s3, "a", "a"))
            .hasMessageContainingAll("eu-west-2", "Repeat the request", "503");
        lake.put(s3, "a", "a");
        lake.copy(s3, "a", "b");
        lake.uploadInParts(s3, "c", "c");
      }

      assertThat(memory.bucket.objects("").values())
          .map(object -> object.attributes().headers().get(StoredAttributes.ACL))
          .hasSize(3)
          .containsOnly("bucket-owner-full-control");
    }
  }
}
