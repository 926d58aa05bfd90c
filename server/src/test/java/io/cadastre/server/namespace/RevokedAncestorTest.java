package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.TwoUsers.assertDenied;
import static io.cadastre.server.namespace.TwoUsers.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A directory that is closed in its store closes the paths below it, as soon as it is due. */
@Timeout(300)
class RevokedAncestorTest {
  private static final String TABLE = "/m/org/team/table";
  private static final String FILE = TABLE + "/f";

  private final Queue<String> lookedUp = new ConcurrentLinkedQueue<>();
  private TwoUsers users;
  private MemoryStore store;

  @BeforeEach
  void start(@TempDir Path directory) {
    users = new TwoUsers(directory);
    store = users.store;
    users.directory("org/team/table", "alice", 0777);
    store.write("org/team/table/f", 1);
    store.faults().on(StoreOperation.STATUS).matching(lookedUp::add).run(() -> {});
  }

  @AfterEach
  void stop() {
    users.close();
  }

  private void mount(String interval) {
    users.mount();
    users.admin.setPolicy("/m", Map.of("cadastre.user.file.metadata.sync.interval", interval));
    users.bob.getStatus(FILE);
  }

  private List<String> lookupsOf(Runnable call) {
    lookedUp.clear();
    call.run();
    return List.copyOf(lookedUp);
  }

  @Test
  void everyKindOfCallSeesTheChangeAndItsReversal() {
    mount("0");
    List<Runnable> calls =
        List.of(
            () -> users.bob.getStatus(FILE),
            () -> users.bob.list(TABLE).next(),
            () -> users.bob.count(TABLE),
            () -> users.bob.diff(TABLE, false, difference -> {}),
            () -> users.bob.loadMetadata(TABLE, LoadOptions.DEFAULT, progress -> {}),
            () -> users.bob.startLoad(TABLE, LoadOptions.DEFAULT),
            () -> users.bob.rename(FILE, TABLE + "/g", false),
            () -> users.bob.delete(TABLE + "/g", DeleteOptions.DEFAULT.withCadastreOnly(true)),
            () -> users.bob.delete(TABLE + "/g", DeleteOptions.DEFAULT));

    for (Runnable call : calls) {
      users.directory("org", "alice", 0700);
      assertDenied(call::run, "/m/org");
      users.directory("org", "alice", 0755);
      call.run();
    }
  }

  @Test
  void theRootOfAStoreAndTheDirectoriesAboveAnotherMountCloseToo() {
    mount("0");
    String name = store.uri().replaceAll("memory:|/", "") + "-bucket";
    MemoryStore bucket = MemoryStore.named(name).setOwnership(false);
    try {
      bucket.write("key", 1);
      users.admin.mount("/m/org/bucket", bucket.uri(), MountOptions.DEFAULT.withMode(0755));

      for (String directory : List.of("", "org")) {
        String path = directory.isEmpty() ? "/m" : "/m/org";
        store.attributes(directory, "alice", null, 0700);
        assertDenied(() -> users.bob.getStatus("/m/org/bucket/key"), path);
        store.attributes(directory, null, null, 0755);
        users.bob.getStatus("/m/org/bucket/key");
      }
    } finally {
      MemoryStore.forget(name);
    }
  }

  @Test
  void eachAncestorIsLookedUpOnceInAnInterval() {
    mount("1h");
    users.bob.getStatus(FILE);
    users.directory("org/team", "alice", 0700);

    assertThat(lookupsOf(() -> users.bob.getStatus(FILE))).isEmpty();
    users.skip(Duration.ofMinutes(61));
    users.admin.getStatus(FILE);
    assertDenied(() -> users.bob.getStatus(FILE), "/m/org/team");
    assertThat(lookupsOf(() -> users.alice.getStatus(FILE))).isEmpty();
  }

  @Test
  void aNewModificationTimeOfAnAncestorIsNotJournaled() {
    mount("0");
    long changed = changeIndex("/m/org");
    store.clock(() -> 1_000).write("org/new", 1);

    users.bob.getStatus(FILE);

    assertThat(changeIndex("/m/org")).isEqualTo(changed);
  }

  private long changeIndex(String path) {
    ReadOptions known = ReadOptions.DEFAULT.withSyncIntervalMillis(-1);
    return users.admin.getStatus(path, known).value().getChangeIndex();
  }

  @Test
  void superusersAndBucketsSendNoExtraRequest() {
    mount("0");
    assertThat(lookupsOf(() -> users.admin.getStatus(FILE))).containsExactly("org/team/table/f");

    users.admin.unmount("/m");
    store.setOwnership(false);
    mount("0");
    users.admin.setAttributes(TABLE, AttributeChanges.NONE.owner("bob"));
    assertThat(lookupsOf(() -> users.bob.getStatus(FILE))).containsExactly("org/team/table/f");
    assertThat(lookupsOf(() -> users.bob.delete(FILE, DeleteOptions.DEFAULT)))
        .doesNotContain("", "org", "org/team");
  }

  @Test
  void aCallersIntervalDoesNotKeepARevokedPermissionToChange() {
    mount("0");
    users.directory("org/team/table", "alice", 0755);
    ReadOptions never = ReadOptions.DEFAULT.withSyncIntervalMillis(-1);

    assertDenied(
        () -> users.bob.withSyncOfChanges(never).delete(FILE, DeleteOptions.DEFAULT), TABLE);
  }

  @Test
  void anAncestorThatCannotBeComparedGrantsOnlyAStaleRead() {
    mount("0");
    store.faults().on(StoreOperation.STATUS).at("org").fail(Kind.DENIED);

    assertThat(failure(() -> users.bob.getStatus(FILE)).code()).isEqualTo(ErrorCode.STORE_REFUSED);
    ReadOptions stale = ReadOptions.DEFAULT.withAllowStale(true);
    assertThat(users.bob.getStatus(FILE, stale).served().staleReason()).contains("/m/org");
  }

  @Test
  void aLoadDoesNotPassAClosedDirectoryThatWasNeverLoaded() {
    users.directory("org", "alice", 0700);
    users.mount();

    assertDenied(() -> users.bob.loadMetadata(FILE, LoadOptions.DEFAULT, p -> {}), "/m/org");
  }

  @Test
  void anEventClosesAnAncestorWhoseParentWasNeverListed() {
    Map<String, String> events = Map.of(MemoryUnderFileSystemFactory.EVENTS, "true");
    users.admin.mount("/m", store.uri(), MountOptions.DEFAULT.withProperties(events));
    changeAndReport(0755);
    users.bob.getStatus(FILE);

    changeAndReport(0700);
    assertDenied(() -> users.bob.getStatus(FILE), "/m/org/team");
    changeAndReport(0755);
    users.bob.getStatus(FILE);
  }

  private void changeAndReport(int mode) {
    users.directory("org/team", "alice", mode);
    await().until(() -> users.admin.listMounts().value().getMounts(0).getEvents().getGaps() > 0);
    int taken = store.events().taken();
    store.events().changed("org/team", Scope.ENTRY);
    await().until(() -> store.events().taken() > taken);
  }
}
