package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.S3StoreFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys that are not mirrored keep nothing from being compared, listed flat or not. */
class S3OddKeysTest {
  private static final LoadOptions AGAIN = LoadOptions.DEFAULT.withForce(true);

  @TempDir Path directory;

  private static String listRequests(TestMaster master) {
    return master
        .http("/metrics")
        .lines()
        .filter(line -> line.startsWith("cadastre_ufs_requests_total") && line.contains("\"list\""))
        .findFirst()
        .orElse("");
  }

  @Test
  void filesThatAreGoneGoAndNothingIsListedAgainOnAMountThatCaches() {
    try (S3StoreFixture bucket = new S3StoreFixture(directory.resolve("secrets"));
        TestMaster master =
            TestMaster.in(directory.resolve("master")).caching().withHttp().start()) {
      for (String key : new String[] {"d/a", "d/b", "d/c", "d/same", "d/same/x", "e/f"}) {
        bucket.write(key, 1);
      }
      bucket.write("d/" + "x".repeat(256), 1);
      master
          .client()
          .mount("/m", bucket.uri(), MountOptions.DEFAULT.withProperties(bucket.options()));
      assertThat(load(master, "/m", AGAIN.withRecursive(true)).getFailed()).isEqualTo(2);
      String before = listRequests(master);
      assertThat(before).isNotEmpty();
      assertThat(master.client().count("/m").value().getFiles()).isEqualTo(5);
      assertThat(listRequests(master)).isEqualTo(before);

      bucket.removeKey("d/a");
      assertThat(load(master, "/m", AGAIN.withRecursive(true)).getDeleted()).isEqualTo(1);
      bucket.removeKey("d/b");
      assertThat(load(master, "/m/d", AGAIN).getDeleted()).isEqualTo(1);
      assertThat(master.client().exists("/m/d/same/x").value()).isTrue();
      assertThat(master.client().exists("/m/d/c").value()).isTrue();
    }
  }

  private static LoadMetadataProgress load(TestMaster master, String path, LoadOptions options) {
    return master.client().loadMetadata(path, options, progress -> {});
  }
}
