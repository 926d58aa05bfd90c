package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.TwoUsers.assertDenied;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.testing.Trees;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A recursive delete needs the permissions that HDFS and `rm -r` need inside the subtree. */
@Timeout(300)
class SubtreeRemovalTest {
  private static final DeleteOptions CHECKED = DeleteOptions.DEFAULT.withRecursive(true);
  private static final DeleteOptions UNCHECKED = CHECKED.withUnchecked(true);
  private static final DeleteOptions CADASTRE_ONLY = CHECKED.withCadastreOnly(true);

  private TwoUsers users;
  private MemoryStore store;

  @BeforeEach
  void start(@TempDir Path directory) {
    users = new TwoUsers(directory);
    store = users.store;
  }

  @AfterEach
  void stop() {
    users.close();
  }

  private void directory(String path, String owner, int mode) {
    users.admin.createDirectory(path, DirectoryOptions.DEFAULT.withParents(true));
    own(path, owner, mode);
  }

  private void own(String path, String owner, int mode) {
    users.admin.setAttributes(path, AttributeChanges.NONE.owner(owner).mode(mode));
  }

  private void file(String path, String owner) {
    users.admin.createFile(path, FileOptions.DEFAULT.withComplete(true));
    own(path, owner, 0600);
  }

  @Test
  void everyDirectoryWithEntriesNeedsAllThreeBits() {
    directory("/w", "alice", 0777);
    directory("/w/t", "bob", 0700);
    directory("/w/t/a", "bob", 0700);
    directory("/w/t/a/empty", "alice", 0);
    directory("/w/t/z", "alice", 0700);
    file("/w/t/z/f", "alice");

    for (int mode : List.of(0703, 0705, 0706)) {
      own("/w/t/z", "alice", mode);
      assertDenied(() -> users.bob.delete("/w/t", CHECKED), "/w/t/z");
    }
    assertThat(users.admin.count("/w/t").value().getDirectories()).isEqualTo(4);

    own("/w/t/z", "alice", 0707);
    users.bob.delete("/w/t", CHECKED);
    assertThat(users.admin.exists("/w/t").value()).isFalse();
  }

  @Test
  void aStickyBitInsideProtectsTheEntriesOfOthers() {
    directory("/w", "alice", 0777);
    directory("/w/t", "alice", 01777);
    file("/w/t/a", "bob");
    file("/w/t/b", "carol");

    assertDenied(() -> users.bob.delete("/w/t", CHECKED), "/w/t/b");
    users.alice.delete("/w/t", CHECKED);
  }

  @Test
  void noOptionDeletesAClosedTreeOfAStoreLoadedOrNot() {
    users.cache();
    users.directory("t", "alice", 0777);
    users.directory("t/private", "alice", 0700);
    store.write("t/private/f", 1);
    users.mount();

    assertDenied(() -> users.bob.delete("/m/t", CHECKED), "/m/t/private");
    assertDenied(() -> users.bob.delete("/m/t", UNCHECKED), "/m/t/private");
    users.admin.getStatus("/m/t/private");
    assertDenied(() -> users.bob.delete("/m/t", CADASTRE_ONLY), "/m/t/private");
    assertDenied(
        () -> users.bob.delete("/m/t/private", CADASTRE_ONLY.withRecursive(false)), "/m/t/private");
    users.load();
    for (DeleteOptions options : List.of(CHECKED, UNCHECKED, CADASTRE_ONLY)) {
      assertDenied(() -> users.bob.delete("/m/t", options), "/m/t/private");
    }
    assertThat(store.exists("t/private/f")).isTrue();

    users.alice.delete("/m/t", CHECKED);
    assertThat(store.exists("t")).isFalse();
  }

  @Test
  void theStoreDecidesWhereTheNamespaceIsOutOfDate() {
    store.setPageEntries(2);
    for (String name : List.of("t", "t/a", "t/a/x", "t/b", "t/c", "t/d", "u")) {
      users.directory(name, "alice", name.equals("u") ? 0700 : 0777);
      store.write(name + "/f", 1);
    }
    users.mount();
    users.load();

    users.directory("t/d", "alice", 01777);
    assertDenied(() -> users.bob.delete("/m/t", CHECKED), "/m/t/d/f");
    users.directory("t/a/x", "alice", 0755);
    assertDenied(() -> users.bob.delete("/m/t", UNCHECKED), "/m/t/a/x");
    users.directory("u", "alice", 0777);
    users.directory("u/empty", "alice", 0700);
    users.bob.delete("/m/u", UNCHECKED);
    assertThat(store.exists("u")).isFalse();
  }

  @Test
  void anEntryWithUnknownPermissionsStopsAllButSuperusers() {
    users.directory("t", "bob", 0700);
    store.write("t/odd", 1);
    store.setUnreadable("t/odd", "input/output error");
    users.mount();

    assertDenied(() -> users.bob.delete("/m/t", UNCHECKED), "/m/t/odd");
    long listings = store.requests(StoreOperation.LIST);
    users.admin.delete("/m/t", UNCHECKED);
    assertThat(store.requests(StoreOperation.LIST)).isEqualTo(listings);
  }

  @Test
  void aBucketIsJudgedByItsRowsAndAnUnlistedDirectoryMayHaveEntries() {
    users.cache();
    store.setOwnership(false).write("t/private/f", 1);
    users.mount();
    own("/m", "alice", 0777);
    own("/m/t", "alice", 0777);
    own("/m/t/private", "alice", 0700);
    long listings = store.requests(StoreOperation.LIST);

    assertDenied(() -> users.bob.delete("/m/t", CHECKED), "/m/t/private");
    own("/m/t/private", "alice", 0755);
    assertDenied(() -> users.bob.delete("/m/t", UNCHECKED), "/m/t/private");
    users.alice.delete("/m/t", UNCHECKED);
    assertThat(store.requests(StoreOperation.LIST)).isEqualTo(listings);
  }

  @Test
  void aSubtreeThatIsTooLargeForOnePlanIsCheckedToItsEnd() {
    store.setOwnership(false);
    for (int i = 1_000; i < 5_000; i++) {
      store.write("t/" + i + "/f", 1);
    }
    store.setFlat(true);
    users.mount();
    own("/m", "bob", 0755);
    users.load();

    own("/m/t/4999", "alice", 0755);
    assertDenied(() -> users.bob.delete("/m/t", CADASTRE_ONLY), "/m/t/4999");
    own("/m/t/4999", "bob", 0755);
    users.bob.delete("/m/t", CADASTRE_ONLY);
  }

  @Test
  void theCheckHoldsNoLockAndSeesWhatArrivesMeanwhile() {
    users.directory("t", "alice", 0777);
    users.directory("old", "alice", 0777);
    users.directory("old/private", "alice", 0700);
    store.write("old/private/f", 1);
    users.mount();
    users.load();
    Gate listed = store.faults().on(StoreOperation.LIST).at("t").times(1).pauseAfter();

    CompletableFuture<Void> denied =
        CompletableFuture.runAsync(
            () -> assertDenied(() -> users.bob.delete("/m/t", UNCHECKED), "/m/t/moved/private"));
    listed.awaitArrival();
    users.alice.rename("/m/old", "/m/t/moved", false);
    listed.release();

    denied.join();
    assertThat(store.exists("t/moved/private/f")).isTrue();
  }

  @Test
  void aCheckThatAdvancesOutlastsTheCallersTimeout() {
    users.directory("t", "bob", 0700);
    for (int i = 0; i < 30; i++) {
      store.write("t/" + i, 1);
    }
    store.setPageEntries(1);
    users.mount();
    users.admin.getStatus("/m/t");
    store.faults().on(StoreOperation.LIST).delay(Duration.ofMillis(100));

    users.bob.withTimeout(Duration.ofSeconds(2)).delete("/m/t", UNCHECKED);

    assertThat(store.exists("t")).isFalse();
  }

  @Test
  void aStoreThatCannotBeListedDeletesNothing() {
    users.directory("t", "bob", 0700);
    store.write("t/f", 1);
    users.mount();
    store.faults().on(StoreOperation.LIST).at("t").fail(UfsException.Kind.DENIED);

    assertThat(TwoUsers.failure(() -> users.bob.delete("/m/t", UNCHECKED)).code())
        .isEqualTo(ErrorCode.STORE_REFUSED);
    assertThat(store.exists("t/f")).isTrue();
  }

  @Test
  void onlyALocalDirectoryMustBeWritableToMoveToAnotherParent(@TempDir Path root) throws Exception {
    Files.createDirectories(root.resolve("to"));
    Trees.modes(root, "rwxrwxrwx");
    Trees.mode(Files.createDirectory(root.resolve("d")), "rwxr-xr-x");
    users.admin.mount("/local", "file://" + root, MountOptions.DEFAULT.withWritable(true));
    users.directory("to", "alice", 0777);
    users.directory("d", "alice", 0755);
    users.mount();

    assertDenied(() -> users.bob.rename("/local/d", "/local/to/d", false), "/local/d");
    users.bob.rename("/local/d", "/local/e", false);
    users.bob.rename("/m/d", "/m/to/d", false);
  }
}
