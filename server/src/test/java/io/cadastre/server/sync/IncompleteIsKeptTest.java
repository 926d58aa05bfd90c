package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Syncs keep an incomplete file and its ancestors for as long as its writer can complete it. */
class IncompleteIsKeptTest {
  private static final ReadOptions KNOWN = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);

  private SyncFixture sync;
  private long file;
  private long directory;

  @BeforeEach
  void create(@TempDir Path storage) {
    sync = new SyncFixture(storage);
  }

  private void start(boolean bucket) {
    sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
    sync.store.write("d/s/old", 1);
    sync.store.write("other", 1);
    sync.start(MountOptions.DEFAULT.withWritable(true));
    sync.load("/m", ALL);
    sync.client.createFile("/m/d/s/new", FileOptions.DEFAULT);
    file = id("/m/d/s/new");
    directory = id("/m/d");
    sync.store.remove("d");
  }

  @AfterEach
  void stop() {
    sync.close();
  }

  private long id(String path) {
    return sync.client.getStatus(path, KNOWN).value().getId();
  }

  private void everythingIsThere() {
    assertThat(id("/m/d")).isEqualTo(directory);
    assertThat(id("/m/d/s/new")).isEqualTo(file);
  }

  @ParameterizedTest
  @CsvSource({"false, /m", "false, /m/d/s/new", "true, /m", "true, /m/d/s/new"})
  void butNotWhereTheStoreHasADirectory(boolean bucket, String synced) {
    start(bucket);
    sync.store.write("d/s/new/inner", 1);

    assertThat(sync.load(synced, ALL_AGAIN).getReplaced()).isEqualTo(1);

    assertThat(sync.names("/m/d/s/new", KNOWN)).containsExactly("inner");
    assertThatThrownBy(() -> sync.client.completeFile("/m/d/s/new", CompleteOptions.DEFAULT))
        .hasMessageContaining("Not a file");
  }

  @Test
  void aFileThatIsUploadedAfterItsEntryWasReplacedIsFound() {
    start(true);
    sync.store.write("d/s/new/inner", 1);
    sync.load("/m", ALL_AGAIN);
    sync.store.remove("d/s/new");
    sync.store.write("d/s/new", 7);

    assertThatThrownBy(
            () -> sync.client.completeFile("/m/d/s/new", CompleteOptions.DEFAULT.withInodeId(file)))
        .hasMessageContaining("Not a file");

    assertThat(sync.client.getStatus("/m/d/s/new").value().getSize()).isEqualTo(7);
  }

  @Test
  void butNotBelowAFileOfAFileSystem() {
    start(false);
    sync.store.write("d", 5);

    assertThat(sync.load("/m", ALL_AGAIN.withDryRun(true)).getReplaced()).isEqualTo(1);
    assertThat(sync.load("/m", ALL_AGAIN).getReplaced()).isEqualTo(1);

    assertThat(sync.client.getStatus("/m/d", KNOWN).value().getSize()).isEqualTo(5);
  }

  @Test
  void inADirectoryThatTheStoreLost() {
    start(false);
    assertThat(sync.load("/m", ALL_AGAIN.withDryRun(true)).getDeleted()).isEqualTo(1);
    assertThat(sync.differences).singleElement().asString().contains("/m/d/s/old");
    LoadMetadataProgress progress = sync.load("/m", ALL_AGAIN);
    assertThat(progress.getDeleted()).isEqualTo(1);
    assertThat(progress.getFailuresList()).isEmpty();
    everythingIsThere();
    sync.client.exists("/m/d", AT_ONCE);
    sync.client.exists("/m/d/s", AT_ONCE);
    sync.names("/m/d", AT_ONCE);
    everythingIsThere();
    // The writer finishes as if nothing had happened.
    sync.store.write("d/s/new", 7);
    sync.client.completeFile("/m/d/s/new", CompleteOptions.DEFAULT);
    assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isZero();
    everythingIsThere();
    assertThat(sync.names("/m/d/s", KNOWN)).containsExactly("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/m/d", "/m/d/s"})
  void butNotTheOtherEntriesOfALostDirectory(String listed) {
    start(false);
    sync.store.write("d/s/old", 1);
    sync.store.write("d/s/sub/deep", 1);
    sync.load("/m", ALL_AGAIN);
    sync.store.remove("d");

    sync.names(listed, AT_ONCE);

    assertThat(sync.names("/m/d/s", KNOWN)).containsExactly("new");
    everythingIsThere();
  }

  @Test
  void belowAnObjectOfABucket() {
    start(true);
    sync.expireMarks();
    sync.store.write("d", 1);
    assertThat(sync.load("/m", ALL_AGAIN).getReplaced()).isZero();
    everythingIsThere();
    // The directory has no new mark, so it is listed again.
    long listings = sync.store.requests(StoreOperation.LIST);
    sync.names("/m", ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000));
    assertThat(sync.store.requests(StoreOperation.LIST)).isGreaterThan(listings);
    everythingIsThere();
  }

  @Test
  void butNothingElseIs() {
    start(false);
    sync.client.delete("/m/d/s/new", DeleteOptions.DEFAULT);
    assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isEqualTo(1);
    assertThat(sync.exists("/m/d")).isFalse();
  }
}
