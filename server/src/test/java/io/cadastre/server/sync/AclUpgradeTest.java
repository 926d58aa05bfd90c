package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster has loaded a store without its ACLs, at sync interval -1, and is then upgraded. Each
 * test has a directory of its own, in which the ACL of {@code closed} denies bob.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AclUpgradeTest {
  private static final Acl NOT_BOB = Acl.parse("user:bob:---,group::r-x");
  private static final List<String> TREES =
      List.of("list", "never", "count", "top", "large", "ancestor", "once");

  private final String name = UUID.randomUUID().toString();
  private final MemoryStore store = MemoryStore.named(name);
  private TestMaster master;
  private MetadataClient bob;

  /** A memory store under the scheme of HDFS. */
  private static final class HdfsInMemory implements UnderFileSystemFactory {
    @Override
    public Set<String> schemes() {
      return Set.of("hdfs");
    }

    @Override
    public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
      String uri = location.toString().replace("hdfs:", "memory:");
      return new MemoryUnderFileSystemFactory().create(UfsLocation.parse(uri), settings);
    }
  }

  @BeforeAll
  void upgrade(@TempDir Path directory) {
    TREES.forEach(tree -> store.write(tree + "/closed/inner/file", 1));
    for (int i = 0; i < 1_001; i++) {
      store.mkdirs("large/open/" + i);
    }
    master =
        TestMaster.in(directory, new UnderFileSystems(List.of(new HdfsInMemory())))
            .caching()
            .withInMemoryJournal()
            .start();
    master.client().mount("/m", "hdfs://" + name + "/", MountOptions.DEFAULT);
    master.client().loadMetadata("/m", SyncFixture.ALL, progress -> {});
    TREES.forEach(tree -> store.setAcl(tree + "/closed", 0755, NOT_BOB));

    long before = requests();
    master.migrateFrom(OldLevels.ACLS - 1);
    assertThat(requests()).isEqualTo(before);
    bob =
        MetadataClient.builder()
            .masters(master.address())
            .user("bob")
            .callTimeout(Waits.TIMEOUT)
            .build();
  }

  @AfterAll
  void stop() {
    bob.close();
    master.close();
    MemoryStore.forget(name);
  }

  private long requests() {
    return store.requests(StoreOperation.PAGE) + store.requests(StoreOperation.STATUS);
  }

  private void list(String path, ListOptions options) {
    try (ListStream pages = bob.list(path, options)) {
      pages.forEachRemaining(page -> {});
    }
  }

  private static void assertDenied(ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageContaining("Permission denied");
  }

  @Test
  void aListingComparesTheDirectory() {
    assertDenied(() -> list("/m/list/closed", ListOptions.DEFAULT));
  }

  @Test
  void loadTypeNeverDoesNotKeepAccess() {
    ReadOptions never = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);
    assertDenied(() -> list("/m/never/closed", ListOptions.DEFAULT.withRead(never)));
  }

  @Test
  void aPathBelowAClosedDirectoryComparesThatDirectory() {
    assertDenied(() -> bob.getStatus("/m/ancestor/closed/inner/file"));
  }

  @Test
  void aRecursiveReadComparesASmallTree() {
    assertDenied(() -> bob.count("/m/count"));
  }

  @Test
  void aRecursiveReadComparesItsTop() {
    assertDenied(() -> bob.count("/m/top/closed"));
  }

  @Test
  void aRecursiveReadListsOnlyTheTopOfALargeTree() {
    long before = store.requests(StoreOperation.PAGE);
    assertDenied(() -> bob.count("/m/large"));
    master.client().count("/m/large");
    assertThat(store.requests(StoreOperation.PAGE) - before).isEqualTo(1);
  }

  @Test
  void eachEntryIsComparedOnceEvenAcrossARestart() {
    store.write("once/new/file", 1);
    Runnable reads =
        () -> {
          bob.getStatus("/m/once/closed");
          master.client().count("/m/once");
          bob.getStatus("/m/once/new/file");
          list("/m/once/new", ListOptions.DEFAULT);
        };
    reads.run();
    master.restart();
    long before = requests();
    reads.run();
    assertThat(requests()).as("each leader looks up the store's root").isEqualTo(before + 1);
  }
}
