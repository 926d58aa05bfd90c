package io.cadastre.server.sync;

import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.testing.Waits;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change through the cluster never hides what another writer has done in the store. */
class ChangesAndEvidenceTest {
  private static final MountOptions WRITABLE = MountOptions.DEFAULT.withWritable(true);

  private final String innerName = "inner-" + UUID.randomUUID();
  private SyncFixture sync;

  @BeforeEach
  void create(@TempDir Path directory) {
    sync = new SyncFixture(directory).with("cadastre.master.metadata.sync.invalidated.rate", "0");
    sync.store.clock(() -> 1_000_000);
    sync.store.write("keep", 1);
    sync.store.write("t/_SUCCESS", 0);
    sync.store.write("t/day/part-0", 1);
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    sync.close();
    MemoryStore.forget(innerName);
  }

  private void start(boolean bucket) {
    sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
    sync.store.setStepEntries(bucket ? 100 : 0);
    sync.start(WRITABLE);
    files("/m");
  }

  private long files(String path) {
    return sync.client.count(path).value().getFiles();
  }

  private long requests() {
    return Arrays.stream(StoreOperation.values()).mapToLong(sync.store::requests).sum();
  }

  private void repeatJob() {
    sync.store.write("t/day/part-1", 1);
    sync.store.write("t/_SUCCESS", 0);
  }

  private void awaitMarker(String directory) {
    assertThat(sync.client.waitFor(directory + "/_SUCCESS", Duration.ZERO)).isPresent();
  }

  private void chmod(String path) {
    sync.client.setAttributes(path, AttributeChanges.NONE.mode(0775));
  }

  @Test
  void aChangeThroughAnotherMountThatOverlapsARenameAppearsAtTheDestination() throws Exception {
    start(false);
    sync.client.mount("/n", sync.store.uri(), WRITABLE.withShared(true));
    files("/");
    Gate slow = sync.store.faults().on(StoreOperation.CREATE_DIRECTORY).times(1).pauseAfter();
    CompletableFuture<?> made = runAsync(() -> sync.client.createDirectory("/n/t/new"));
    slow.awaitArrival();

    sync.client.rename("/m/t", "/m/u", false);
    slow.release();
    made.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names("/m/u")).containsExactly("_SUCCESS", "day", "new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changesThatFindNothingNewCostNoListing(boolean bucket) {
    start(bucket);
    sync.store.mkdirs("other");
    sync.client.mount("/n", sync.store.uri() + "/other", WRITABLE.withShared(true));
    chmod("/m/t/_SUCCESS");
    chmod("/m/t/day");
    sync.client.rename("/m/t", "/m/u", false);

    long before = requests();
    assertThat(sync.names("/m/u/day")).containsExactly("part-0");
    assertThat(sync.names("/m/u")).containsExactly("_SUCCESS", "day");
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void anUnmountUncoversTheFilesOfADirectoryThatWasNeverListed() {
    start(false);
    sync.client.createDirectory("/m/covered");
    sync.client.mount("/m/covered", MemoryStore.named(innerName).uri(), MountOptions.DEFAULT);
    sync.store.write("covered/part", 1);
    sync.load("/m", SyncFixture.ALL_AGAIN);

    sync.client.unmount("/m/covered");

    assertThat(files("/m")).isEqualTo(4);
  }

  @Test
  void anUnmountUncoversANameThatSyncsHaveIgnored() {
    start(false);
    sync.client.mount("/m/t/covered", MemoryStore.named(innerName).uri(), MountOptions.DEFAULT);
    sync.store.write("t/covered", 1);
    sync.load("/m", SyncFixture.ALL_AGAIN);

    sync.client.unmount("/m/t/covered");

    assertThat(sync.names("/m/t")).containsExactly("_SUCCESS", "covered", "day");
  }

  @Test
  void aDirectoryThatOnlyAMountHasKeptGoesAfterTheUnmount() {
    start(false);
    sync.client.mount("/m/t/day/inner", MemoryStore.named(innerName).uri(), MountOptions.DEFAULT);
    sync.store.remove("t");
    sync.load("/m", SyncFixture.ALL_AGAIN);

    sync.client.unmount("/m/t/day/inner");

    assertThat(sync.names("/m")).containsExactly("keep");
  }

  @Test
  void aDirectoryThatACommitCreatesIsListedByRecursiveReads() {
    start(true);
    sync.store.write("new/other", 1);
    sync.store.write("new/own", 1);

    sync.client.completeFile("/m/new/own", CompleteOptions.DEFAULT.withOverwrite(true));

    assertThat(files("/m")).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChmodDoesNotUseUpARewrittenMarker(boolean responseIsLost) {
    start(false);
    repeatJob();
    if (responseIsLost) {
      sync.store.faults().on(StoreOperation.SET_ATTRIBUTES).times(1).loseAnswer();
    }

    chmod("/m/t/_SUCCESS");

    awaitMarker("/m/t");
    assertThat(sync.names("/m/t/day")).containsExactly("part-0", "part-1");
  }

  @Test
  void aChmodDoesNotHideThatADirectoryWasReplaced() {
    start(false);
    sync.store.remove("t");
    sync.store.write("t/day/part-1", 1);

    chmod("/m/t");

    assertThat(sync.names("/m/t/day")).containsExactly("part-1");
  }

  private void writeIncomplete(String name, long millis) {
    sync.client.createFile("/m/t/day/" + name);
    sync.store.clock(() -> millis).write("t/day/" + name, 7);
  }

  private boolean isIncomplete(String name) {
    return sync.client.getStatus("/m/t/day/" + name, SyncFixture.AT_ONCE).value().getIncomplete();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherProgramsMarkerCompletesTheFilesThatWereWrittenBeforeIt(boolean foundByListing) {
    start(false);
    writeIncomplete("dead", 2_000_000);
    repeatJob();
    writeIncomplete("running", 3_000_000);

    if (foundByListing) {
      sync.load("/m", SyncFixture.ALL_AGAIN);
    } else {
      awaitMarker("/m/t");
    }

    FileStatus dead = sync.stat("/m/t/day/dead");
    assertThat(dead.getIncomplete()).isFalse();
    assertThat(dead.getSize()).isEqualTo(7);
    assertThat(isIncomplete("running")).isTrue();
  }

  @Test
  void aWriterThatWasOnlySlowStillCompletesItsFileOnce() {
    start(false);
    writeIncomplete("slow", 2_000_000);
    repeatJob();
    awaitMarker("/m/t");
    assertThat(isIncomplete("slow")).isFalse();
    sync.store.write("t/day/slow", 9);

    sync.client.completeFile("/m/t/day/slow", CompleteOptions.DEFAULT);

    assertThat(sync.stat("/m/t/day/slow").getSize()).isEqualTo(9);
    assertThatThrownBy(() -> sync.client.completeFile("/m/t/day/slow", CompleteOptions.DEFAULT))
        .hasMessageContaining("already complete");
  }

  @Test
  void aMarkerThatIsWrittenThroughTheClusterCompletesNoFile() {
    start(false);
    writeIncomplete("running", 2_000_000);
    sync.client.createFile("/m/t/day/_SUCCESS");
    sync.store.write("t/day/_SUCCESS", 0);
    sync.client.completeFile("/m/t/day/_SUCCESS", CompleteOptions.DEFAULT);

    assertThat(isIncomplete("running")).isTrue();
  }

  @Test
  void aRenameThatCopiesShowsTheObjectsThatItHasTakenAlong() {
    start(true);
    repeatJob();

    sync.client.rename("/m/t", "/m/u", false);

    assertThat(sync.names("/m/u/day")).containsExactly("part-0", "part-1");
  }

  @Test
  void aRenameThatCopiesDropsTheFilesThatItHasNotFound() {
    start(true);
    sync.store.remove("t/day");

    sync.client.rename("/m/t", "/m/u", false);

    assertThat(sync.names("/m/u")).containsExactly("_SUCCESS");
  }

  @Test
  void aVanishedDirectoryOfABucketReturnsAlthoughAWriterKeepsItInTheNamespace() {
    start(true);
    sync.client.createFile("/m/t/day/open");
    sync.store.remove("t");

    sync.client.createDirectory("/m/t/day/new", DirectoryOptions.DEFAULT.withParents(true));

    assertThat(sync.store.exists("t/day/new")).isTrue();
    assertThat(sync.names("/m/t/day")).containsExactly("new", "open");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void parentsThatHaveVanishedFromTheStoreAreCreatedAgain(boolean bucket) {
    start(bucket);
    sync.store.remove("t");
    sync.client.createDirectory("/m/t/day/a/b", DirectoryOptions.DEFAULT.withParents(true));
    assertThat(sync.store.exists("t/day/a/b")).isTrue();
    assertThat(sync.names("/m/t/day")).containsExactly("a");

    sync.store.remove("t");
    sync.client.createFile("/m/t/day/c/file", FileOptions.DEFAULT.withParents(true));
    assertThat(sync.names("/m/t/day")).containsExactly("c");
  }
}
