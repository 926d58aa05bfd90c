package io.cadastre.server.sync.write;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.sync.SyncFixture;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockTable;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests of a sync whose entries are blocked by a lock on their directory. */
class LockedEntriesTest {
  private static final int ENTRIES = 100;

  private SyncFixture sync;

  private enum Change {
    CREATE,
    UPDATE,
    DELETE
  }

  @BeforeEach
  void create(@TempDir Path directory) {
    // One thread lists the directories in the order of their names.
    sync = new SyncFixture(directory).with("cadastre.master.metadata.sync.concurrency.level", "1");
  }

  @AfterEach
  void stop() {
    sync.close();
  }

  @ParameterizedTest
  @EnumSource(Change.class)
  void aLockAloneDoesNotCostALookupOfEachEntry(Change change) throws Exception {
    sync.store.setFlat(true).setDirectories(false).setOwnership(false);
    sync.store.write("t/stays", 0);
    if (change != Change.CREATE) {
      writeFiles(1);
    }
    sync.start().load("/m", ALL);
    if (change == Change.DELETE) {
      IntStream.range(0, ENTRIES).forEach(i -> sync.store.remove("t/file-" + i));
    } else {
      writeFiles(2);
    }

    long before = lookups();
    CompletableFuture<LoadMetadataProgress> load;
    try (LockedPaths unused = lock("/m/t")) {
      load = CompletableFuture.supplyAsync(() -> sync.load("/m", ALL_AGAIN));
      await().until(() -> locks().snapshot(0).waiting() > 0);
    }

    assertThat(load.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS).getFailuresList()).isEmpty();
    assertThat(lookups() - before).isLessThanOrEqualTo(3);
    assertThat(sync.client.count("/m/t").value().getBytes())
        .isEqualTo(change == Change.DELETE ? 0 : 2 * ENTRIES);
  }

  /** The removal of a directory always needs a lookup. Those of {@code a} fill one request. */
  @Test
  void entriesStillShareTheirLookupsIfTheirLockIsFreedDuringTheLookupOfOthers() {
    writeDirectories("a", SharedLookups.MAX_ENTRIES);
    writeDirectories("b", ENTRIES);
    writeDirectories("c", ENTRIES);
    sync.start().load("/m", ALL);
    for (String parent : new String[] {"a", "b", "c"}) {
      sync.store.remove(parent);
      sync.store.mkdirs(parent);
    }
    AtomicReference<LockedPaths> held = new AtomicReference<>();
    // The sync may look them up in either order.
    Runnable lockOrFree =
        () -> {
          synchronized (held) {
            if (held.get() == null) {
              held.set(lock("/m/c"));
            } else {
              held.get().close();
            }
          }
        };
    duringSharedLookup("a", lockOrFree);
    duringSharedLookup("b", lockOrFree);

    long before = lookups();
    assertThat(sync.load("/m", ALL_AGAIN).getFailuresList()).isEmpty();

    assertThat(held.get()).isNotNull();
    assertThat(lookups() - before).isLessThanOrEqualTo(3);
    assertThat(sync.client.count("/m/c").value().getDirectories()).as("only itself").isOne();
  }

  /** The first listing of the directory is the sync's own. */
  private void duringSharedLookup(String directory, Runnable action) {
    AtomicInteger listings = new AtomicInteger();
    sync.store
        .faults()
        .on(StoreOperation.LIST)
        .at(directory)
        .run(() -> {
          if (listings.incrementAndGet() == 2) {
            action.run();
          }
        });
  }

  private void writeFiles(long size) {
    IntStream.range(0, ENTRIES).forEach(i -> sync.store.write("t/file-" + i, size));
  }

  private void writeDirectories(String parent, int count) {
    IntStream.range(0, count).forEach(i -> sync.store.mkdirs(parent + "/day=" + i));
  }

  private LockTable locks() {
    return sync.master.leadership().locks();
  }

  /** Waits while the sync holds the path. */
  private LockedPaths lock(String path) {
    LockRequest request = LockRequest.forWrite(NamespacePath.of(path));
    return await().until(() -> locks().tryAcquire(request), Optional::isPresent).orElseThrow();
  }

  private long lookups() {
    return sync.store.requests(StoreOperation.STATUS);
  }
}
