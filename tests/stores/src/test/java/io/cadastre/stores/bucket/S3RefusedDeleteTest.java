package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A recursive delete of which the store will never do a part. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class S3RefusedDeleteTest {
  private static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true).withForce(true);

  @Test
  void whatIsLeftOfItIsNotLockedForEver(@TempDir Path directory) {
    try (S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        HttpFaultProxy proxy = new HttpFaultProxy(bucket.server().address());
        TestMaster master =
            TestMaster.in(directory.resolve("master"))
                .with("cadastre.master.ufs.deadline", "2s")
                .start()) {
      bucket.mkdirs("d");
      bucket.write("d/a", 1);
      MetadataClient client = master.client();
      client.mount(
          "/m",
          bucket.uri(),
          MountOptions.DEFAULT.withWritable(true).withProperties(bucket.options(proxy.endpoint())));
      client.loadMetadata("/m", ALL, progress -> {});
      proxy
          .on(request -> request.method().equals("DELETE") && request.target().endsWith("/d/"))
          .denied();
      assertThatThrownBy(() -> client.delete("/m/d", DeleteOptions.DEFAULT.withRecursive(true)))
          .isInstanceOf(MetadataException.class);
      client.loadMetadata("/m", ALL, progress -> {});
      assertThat(client.exists("/m/d/a").value()).isFalse();
      client.createDirectory("/m/d/new");
      proxy.clear();
      client.delete("/m/d", DeleteOptions.DEFAULT.withRecursive(true));
      assertThat(bucket.entries("d")).isEmpty();
    }
  }
}
