package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.tools.JournalBackup;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster beside the one that it was restored from, with the same stores in its mount table. */
class RestoredMasterTest {
  private static final String NAME = "restored-master";
  private static final String INTERVAL = "cadastre.user.file.metadata.sync.interval";
  private static final String SCHEDULE = "cadastre.user.file.metadata.sync.schedule";

  @TempDir Path directory;
  private MemoryStore store;
  private long id;
  private TestMaster copy;

  @BeforeEach
  void restore() throws Exception {
    store = MemoryStore.named(NAME);
    store.write("d/f", 7);
    try (TestMaster original = TestMaster.in(directory.resolve("original")).start()) {
      MetadataClient client = original.client();
      client.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
      client.createDirectory("/own");
      id = client.getStatus("/m/d/f").value().getId();
      client.setPolicy("/m", Map.of(INTERVAL, "0", SCHEDULE, "1s"));
    }
    Path repository = directory.resolve("backups");
    JournalBackup.make(directory.resolve("original/data"), repository, "test", Progress.NONE);
    // As after the accident that a backup is for: a comparison would delete what is restored.
    store.remove("d");
    JournalRestore restore = new JournalRestore(repository, Progress.NONE);
    restore.restore(
        restore.preview("", new JournalRestore.Target(directory.resolve("copy/data"), "m1", null)));
    copy = TestMaster.in(directory.resolve("copy")).start();
  }

  @AfterEach
  void stop() {
    copy.close();
    MemoryStore.forget(NAME);
  }

  private long requests() {
    return Arrays.stream(StoreOperation.values()).mapToLong(store::requests).sum();
  }

  private static ErrorCode code(ThrowingCallable call) {
    return catchThrowableOfType(MetadataException.class, call).code();
  }

  /**
   * Covers a change, a load or {@code --writable} on a restored mount. The error is MOUNT_INACTIVE.
   * Run {@code cadastre fs update-mount --activate}. The exit code is 3.
   */
  @Test
  @Tag("bad-input:mount.inactive")
  void noRequestGoesToAStoreBeforeItsMountIsActivated() {
    long before = requests();
    MetadataClient client = copy.client();
    for (int life = 0; life < 2; life++) {
      assertThat(client.getStatus("/m/d/f").value().getId()).isEqualTo(id);
      assertThat(client.getStatus("/m/d/f").served().staleReason()).contains("INACTIVE");
      try (ListStream entries = client.list("/m")) {
        assertThat(entries.next().entries()).hasSize(1);
      }
      client.createDirectory("/own/new-" + life);
      assertThat(code(() -> client.createDirectory("/m/e"))).isEqualTo(ErrorCode.MOUNT_INACTIVE);
      assertThat(code(() -> client.loadMetadata("/m", LoadOptions.DEFAULT, told -> {})))
          .isEqualTo(ErrorCode.MOUNT_INACTIVE);
      assertThat(code(() -> client.updateMount("/m", MountChanges.NONE.withWritable(true))))
          .isEqualTo(ErrorCode.MOUNT_INACTIVE);
      assertThat(code(() -> client.checkMount(MountCheckRequest.ofMount("/m"))))
          .isEqualTo(ErrorCode.MOUNT_INACTIVE);
      copy.restart();
    }
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void anActivatedMountIsComparedWithItsStore() {
    store.write("g", 1);
    MetadataClient client = copy.client();
    client.updateMount("/m", MountChanges.NONE.withActivate(true));
    assertThat(client.getStatus("/m/g").value().getSize()).isEqualTo(1);
    assertThat(code(() -> client.createDirectory("/m/e"))).isEqualTo(ErrorCode.READ_ONLY);
    await().until(() -> store.requests(StoreOperation.LIST) > 0);
  }
}
