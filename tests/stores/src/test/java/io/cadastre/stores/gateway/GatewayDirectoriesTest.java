package io.cadastre.stores.gateway;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.MemoryStoreFixture;
import io.cadastre.ufs.s3.DirectoryBucket;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** The gateway in front of a {@link DirectoryBucket}. */
class GatewayDirectoriesTest {
  private static final MemoryBucket BUCKET = new MemoryBucket();
  private static final DirectoryBucket TREE = new DirectoryBucket(BUCKET);

  private static MemoryS3 server;
  private static MemoryStoreFixture store;
  private static GatewayFixture lake;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    server = new MemoryS3(BUCKET);
    server.between(TREE);
    store = new MemoryStoreFixture(directory.resolve("store"), server);
    lake = new GatewayFixture(directory, store, store.options());
  }

  @AfterAll
  static void stop() {
    lake.close();
    store.close();
  }

  private static List<String> keys(String prefix) {
    return BUCKET.objects(ROOT + prefix).keySet().stream()
        .map(key -> key.substring(ROOT.length()))
        .toList();
  }

  @Test
  void aBatchDeletesOnlyTheKeysThatItNames() {
    TREE.write(ROOT + "d/gone/f", ROOT + "d/marker/f", ROOT + "d/name/f");
    // A new gateway has not seen a response of the store yet.
    try (var gateway = lake.startGateway(Map.of());
        var s3 =
            GatewayFixture.client(gateway.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
      lake.deleteAll(s3, "d/gone/", "d/gone/f", "d/marker/", "d/name");
    }
    assertThat(keys("d/")).containsExactly("d/", "d/marker/", "d/marker/f", "d/name/", "d/name/f");
  }

  @Test
  void aRefusalOfAProxyDoesNotIdentifyTheStore() {
    TREE.write(ROOT + "p/name/f");
    server.between((request, plain) ->
        request.method().equals("HEAD") && request.key().isEmpty()
            ? MemoryBucket.Answer.of(429, "")
            : TREE.pass(request, plain));
    try (var gateway = lake.startGateway(Map.of());
        var s3 =
            GatewayFixture.client(gateway.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
      lake.deleteAll(s3, "p/name");
    } finally {
      server.between(TREE);
    }
    assertThat(keys("p/")).contains("p/name/f");
  }

  @Test
  void aStoreThatMayBeOzoneGetsNoBatchUntilAnOptionExcludesIt() {
    TREE.write(ROOT + "h/name/f", ROOT + "h/a", ROOT + "h/b");
    AtomicInteger batches = new AtomicInteger();
    server.between((request, plain) -> {
      batches.addAndGet(request.query().containsKey("delete") ? 1 : 0);
      return TREE.serve(request);
    });
    try (var gateway = lake.startGateway(Map.of());
        var s3 =
            GatewayFixture.client(gateway.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
      lake.deleteAll(s3, "h/name", "h/a");
      assertThat(keys("h/")).containsExactly("h/", "h/b", "h/name/", "h/name/f");
      assertThat(batches).hasValue(0);
      nameProduct("other");
      try (var told = lake.startGateway(Map.of());
          var client =
              GatewayFixture.client(told.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
        lake.deleteAll(client, "h/b");
      }
      assertThat(batches).hasValue(1);
    } finally {
      server.between(TREE);
      nameProduct("auto");
    }
  }

  @Test
  void aBatchAcrossMountsIsSplitIfOneOfThemMayBeOzone() {
    TREE.write(ROOT + "x/a", "second/name/f");
    server.between((request, plain) -> TREE.serve(request));
    nameProduct("other");
    MountOptions options =
        MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(store.options());
    lake.master.client().mount("/second", "s3://" + lake.bucket + "/second", options);
    try (var gateway = lake.startGateway(Map.of());
        var s3 =
            GatewayFixture.client(gateway.url(), GatewayFixture.ADMIN, GatewayFixture.SECRET)) {
      List<ObjectIdentifier> both =
          Stream.of(ROOT + "x/a", "second/name")
              .map(key -> ObjectIdentifier.builder().key(key).build())
              .toList();
      s3.deleteObjects(
          request -> request.bucket(lake.bucket).delete(delete -> delete.objects(both)));
    } finally {
      server.between(TREE);
      nameProduct("auto");
    }
    assertThat(keys("x/")).containsExactly("x/");
    assertThat(BUCKET.objects("second/")).containsKey("second/name/f");
  }

  private static void nameProduct(String name) {
    lake.master.client().updateMount("/m", MountChanges.NONE.withSet(Map.of("s3.product", name)));
  }

  @Test
  void theCopyOfADirectoryIsRefusedAndCreatesNoFile() {
    TREE.write(ROOT + "old/f");
    assertThatThrownBy(() -> lake.copy(lake.s3, "old/", "new/"))
        .hasMessageContaining("cannot copy a directory");
    assertThat(keys("new")).isEmpty();
  }

  @Test
  void aPrefixThatNamesADirectoryAlsoListsItsSiblings() {
    TREE.write(ROOT + "l/a/x", ROOT + "l/a-b", ROOT + "l/a0");
    assertThat(lake.list(lake.s3, "l/a"))
        .map(entry -> entry.substring(ROOT.length(), entry.indexOf(' ')))
        .containsExactly("l/a-b", "l/a/", "l/a/x", "l/a0");
  }
}
