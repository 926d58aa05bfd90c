package io.cadastre.stores.gateway;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountOptions;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.azure.BlobServer;
import io.cadastre.ufs.azure.MemoryBlobs;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GatewayAzureTest {
  @Test
  void aMountedContainerIsRefusedWithTheReason(@TempDir Path directory) throws Exception {
    try (MemoryBlobs blobs = new MemoryBlobs();
        S3StoreFixture bucket = new S3StoreFixture(directory.resolve("keys"));
        GatewayFixture lake = new GatewayFixture(directory, bucket, bucket.options())) {
      String container = blobs.newContainer();
      lake.master
          .client()
          .mount(
              "/azure",
              BlobServer.uri(container, ""),
              MountOptions.DEFAULT.withProperties(blobs.mountOptions(directory)));
      assertThatThrownBy(() -> lake.s3.listObjectsV2(request -> request.bucket(container)))
          .hasMessageContainingAll("container of Azure", "only S3 buckets");
    }
  }
}
