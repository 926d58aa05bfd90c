package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sync does not load what a failed change had put into the store and has removed again. */
class UndoneChangesTest {
  private static final Duration WAIT = Duration.ofSeconds(Waits.TIMEOUT_SECONDS);

  private final ExecutorService callers = Executors.newCachedThreadPool();
  private SyncFixture sync;

  @BeforeEach
  void start(@TempDir Path directory) {
    sync = new SyncFixture(directory).with("cadastre.master.ufs.deadline", "60s");
    // With a new modification time, the sync would wait for the lock of the directory itself.
    sync.store.clock(() -> 1_000_000).setStepEntries(100);
    sync.store.write("t/source/a", 1);
    sync.store.write("t/source/b", 1);
    sync.start(MountOptions.DEFAULT.withWritable(true)).load("/m", ALL);
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    callers.shutdownNow();
    sync.close();
  }

  @Test
  void aRenameIsUndoneBeforeTheResponseArrives() throws Exception {
    Gate undo = sync.store.faults().on(StoreOperation.DELETE).pause();
    Future<?> rename = failingRename();
    undo.awaitArrival(WAIT);

    assertThat(listWhileUndoing(undo, rename)).containsExactly("source");
  }

  /** Nothing invalidates the path after this failure, so a false entry would stay. */
  @Test
  void aNewParentIsRemovedBeforeTheResponseArrives() throws Exception {
    Gate undo = sync.store.faults().on(StoreOperation.DELETE).pause();
    Future<?> mkdir = failingMkdir("t/parent/child");
    undo.awaitArrival(WAIT);

    assertThat(listWhileUndoing(undo, mkdir)).containsExactly("source");
    assertThat(sync.isKnown("/m/t/parent")).isFalse();
  }

  @Test
  void aChangeIsUndoneWhileTheSyncWaitsForAnotherLock() {
    Gate first = sync.store.faults().on(StoreOperation.DELETE).at("t/first").pause();
    Gate second = sync.store.faults().on(StoreOperation.DELETE).at("t/second").pause();
    Future<?> awaited = failingMkdir("t/first/child");
    Future<?> other = failingMkdir("t/second/child");
    first.awaitArrival(WAIT);
    second.awaitArrival(WAIT);
    Future<List<String>> names = callers.submit(() -> sync.names("/m/t", AT_ONCE));
    await().until(() -> sync.master.leadership().locks().snapshot(0).waiting() > 0);

    undo(second, other);
    undo(first, awaited);

    assertThat(names).succeedsWithin(WAIT).isEqualTo(List.of("source"));
  }

  @Test
  void entriesBesideAnUndoneChangeNeedNoLookup() throws Exception {
    Gate undo = sync.store.faults().on(StoreOperation.DELETE).pause();
    Future<?> mkdir = failingMkdir("t/parent/child");
    undo.awaitArrival(WAIT);
    sync.store.write("t/parent-file", 1);
    sync.store
        .faults()
        .on(StoreOperation.STATUS)
        .at("t/parent-file")
        .fail(UfsException.Kind.DENIED);

    assertThat(listWhileUndoing(undo, mkdir)).containsExactly("parent-file", "source");
  }

  /** The store lists the directory before the undo, and the master gets the response after it. */
  private List<String> listWhileUndoing(Gate undo, Future<?> change) throws Exception {
    Gate response = sync.store.faults().on(StoreOperation.PAGE).at("t").times(1).pauseAfter();
    Future<List<String>> names = callers.submit(() -> sync.names("/m/t", AT_ONCE));
    response.awaitArrival(WAIT);
    undo(undo, change);
    response.release();
    return names.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static void undo(Gate undo, Future<?> change) {
    undo.release();
    assertThat(change)
        .failsWithin(WAIT)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(MetadataException.class);
  }

  private Future<?> failingRename() {
    sync.store.faults().on(StoreOperation.RENAME).at("t/source/b").fail(UfsException.Kind.DENIED);
    return callers.submit(() -> sync.client.rename("/m/t/source", "/m/t/destination", false));
  }

  /** The store creates the parent, and refuses the directory itself. */
  private Future<?> failingMkdir(String path) {
    sync.store.faults().on(StoreOperation.CREATE_DIRECTORY).at(path).fail(UfsException.Kind.DENIED);
    return callers.submit(() ->
        sync.client.createDirectory("/m/" + path, DirectoryOptions.DEFAULT.withParents(true)));
  }
}
