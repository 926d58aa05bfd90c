package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.journal.snapshot.Sha256;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.testing.Rendezvous;
import io.cadastre.journal.testing.SyntheticRows;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of format 2. Small chunks and synthetic chunk lists stand in for billions of rows. */
class LargeBackupTest {
  private static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";
  private static final String FOLDER = CLUSTER + "/";
  private static final int LEVEL = OldLevels.BACKUP_FORMAT_2;
  private static final long DAY = Duration.ofDays(1).toMillis();
  private static final Duration KEEP = Duration.ofDays(7);
  private static final BackupWriter.Sizes SMALL =
      new BackupWriter.Sizes(new RowBuffer.Cuts(4_000, 16_000, 15), 4_000);

  /** The chunks of 1.35 billion rows. */
  private static final int MANY_CHUNKS = 60_000;

  @TempDir Path directory;
  private final InMemoryFiles files = new InMemoryFiles(1_000);
  private final Repository repository = new Repository(files);
  private RocksInodeStore store;

  @BeforeEach
  void open() {
    store = SyntheticRows.store(directory.resolve("store"), 2, 500);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Manifest.Source source(int level, int day) {
    return new Manifest.Source("test", "m1", CLUSTER, CLUSTER, 1, level, 1, day, day, 5);
  }

  private BackupWriter.Result backup(int level, int day) throws InterruptedException {
    return new BackupWriter(files, source(level, day), Progress.NONE, hash -> List.of())
        .write(store, 0, day * DAY, 2, SMALL);
  }

  private void verify(Manifest manifest) {
    new BackupReader(repository, repository.find(manifest.id()), Progress.NONE).verify();
  }

  private void changeOneRow() {
    StoreBatch batch = new StoreBatch(store);
    batch.put(Family.CHILDREN, KeyLayout.child(1_000, "new"), new byte[] {1});
    batch.commit();
  }

  private Pruning plan() {
    return Pruning.of(repository, KEEP, 100 * DAY);
  }

  private static String file(String id) {
    return ChunkFiles.path(FOLDER, 2, id);
  }

  @Test
  void singleRowsAreFoundInEveryChunk() throws Exception {
    backup(LEVEL, 1);
    BackupRows rows = new BackupRows(repository, repository.summaries().get(0));
    List<byte[]> keys = new ArrayList<>();
    rows.scan(Family.CHILDREN, (key, value) -> keys.add(key));
    assertThat(keys).hasSizeGreaterThanOrEqualTo(1_000);

    for (byte[] key : keys.subList(keys.size() - 150, keys.size())) {
      List<byte[]> found = new ArrayList<>();
      rows.find(
          Family.CHILDREN,
          List.of(new byte[0], key, KeyLayout.after(key)),
          (unused, value) -> found.add(value));
      assertThat(found).containsExactly(store.get(Family.CHILDREN, key));
    }
  }

  @Test
  void aBackupWithSeveralChunkListsIsRestored() throws Exception {
    Manifest manifest = backup(LEVEL, 1).manifest();

    assertThat(manifest.chunkLists()).hasSizeGreaterThan(2);
    assertThat(manifest.chunks()).isEmpty();
    assertThat(repository.find("").manifest()).isEqualTo(manifest);
    verify(manifest);
    BackupReader reader = new BackupReader(repository, repository.find(""), Progress.NONE);
    try (RocksInodeStore copy = reader.load(directory.resolve("copy"), SyntheticRows.SETTINGS)) {
      assertThat(StateHash.of(copy)).isEqualTo(StateHash.of(store)).isEqualTo(manifest.hash());
      assertThat(copy.bytes()).isBetween(manifest.bytes() / 2, manifest.plainBytes());
    }
  }

  @Test
  void severalUploadsAreInFlight() throws Exception {
    Rendezvous uploads = new Rendezvous(4);
    files.beforeCreate(file -> uploads.arrive());

    verify(backup(LEVEL, 1).manifest());
  }

  @Test
  void aSecondBackupWritesOnlyWhatHasChanged() throws Exception {
    BackupWriter.Result first = backup(LEVEL, 1);
    changeOneRow();
    BackupWriter.Result second = backup(LEVEL, 2);

    assertThat((long) first.newChunks()).isEqualTo(first.manifest().chunkCount()).isGreaterThan(30);
    assertThat(second.newChunks()).isBetween(1, 3);
    List<Long> newBytes = new ArrayList<>();
    repository.forEachWithNewBytes((backup, bytes) -> newBytes.add(bytes));
    assertThat(newBytes).containsExactly(first.manifest().bytes(), second.newBytes());
  }

  /** A master of an older release may still become the leader, and prune. */
  @Test
  void aClusterThatIsBeingUpgradedWritesOnlyFormat1() throws Exception {
    Manifest manifest = backup(LEVEL - 1, 1).manifest();

    assertThat(manifest.toJson()).startsWith("{\"format\":1,").doesNotContain("chunkLists");
    assertThat(files.list(CLUSTER))
        .extracting(RepositoryFiles.Entry::name)
        .containsExactly("backups", "chunks");
  }

  @Test
  void pruningKeepsWhatEachFormatNeedsAndDeletesTheRest() throws Exception {
    Manifest old = backup(LEVEL - 1, 1).manifest();
    Manifest replaced = backup(LEVEL, 2).manifest();
    changeOneRow();
    backup(LEVEL, 3);
    assertThat(plan().isEmpty()).isTrue();
    verify(old);

    backup(LEVEL, 4);
    Manifest newest = backup(LEVEL, 5).manifest();
    plan().run(repository);

    assertThat(repository.backups()).hasSize(3).allMatch(Backup::isWhole);
    verify(newest);
    assertThat(files.list(FOLDER + "chunks")).isEmpty();
    assertThat(files.contents)
        .doesNotContainKey(file(replaced.chunkLists().get(0).id()))
        .hasSize((int) newest.chunkCount() + newest.chunkLists().size() + 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostOrDamagedChunkListIsNamedStopsPruningAndIsRepaired(boolean lost) throws Exception {
    Manifest manifest = backup(LEVEL, 1).manifest();
    Backup found = repository.find("");
    String list = file(manifest.chunkLists().get(1).id());
    if (lost) {
      files.delete(list);
    } else {
      files.contents.get(list)[20] ^= 1;
    }

    assertThat(repository.backups()).extracting(Backup::state).containsExactly(Backup.State.BROKEN);
    assertThatThrownBy(() -> repository.find("")).hasMessageContaining(list);
    assertThatThrownBy(() -> new BackupReader(repository, found, Progress.NONE).verify())
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT))
        .hasMessageContaining(list);
    assertThat(plan().isEmpty()).isTrue();

    backup(LEVEL, 2);
    verify(manifest);
  }

  @Test
  void aTruncatedChunkIsNamedAndRepaired() throws Exception {
    Manifest manifest = backup(LEVEL, 1).manifest();
    ChunkCursor chunks = new ChunkCursor(files, repository.find(""));
    assertThat(chunks.hasNext()).isTrue();
    String chunk = file(chunks.next().id());
    files.contents.put(chunk, new byte[3]);

    assertThatThrownBy(() -> repository.find("")).hasMessageContaining(chunk + " has 3 bytes");
    assertThat(backup(LEVEL, 2).mended()).isEqualTo(1);
    verify(manifest);
  }

  @Test
  void aChunkListThatCannotBeReadNowStopsPruning() throws Exception {
    Manifest manifest = backup(LEVEL, 1).manifest();
    Repository failing =
        new Repository(
            new InterceptedFiles(
                files,
                (isRead, path) -> {
                  if (path.endsWith(manifest.chunkLists().get(1).id())) {
                    throw new IOException("503");
                  }
                }));

    assertThat(failing.backups())
        .extracting(Backup::state)
        .containsExactly(Backup.State.UNREADABLE);
    assertThatThrownBy(() -> Pruning.of(failing, KEEP, 100 * DAY))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }

  @Test
  void aBackupWhoseChunkIsPrunedMeanwhileIsNotListed() {
    BackupWriter writer =
        new BackupWriter(
            files,
            source(LEVEL, 1),
            Progress.NONE,
            hash -> {
              files.contents.values().removeIf(content -> content[0] != '{');
              return List.of();
            });

    assertThatThrownBy(() -> writer.write(store, 0, DAY, 2, SMALL))
        .hasMessageContaining("was removed or changed during the backup");
    assertThat(repository.backups()).isEmpty();
  }

  /** Writes a backup whose chunks have one byte each. */
  private Manifest synthetic(int format, int day, int chunks) throws IOException {
    ChunkCatalog catalog =
        new ChunkCatalog(new ChunkUploader(files, FOLDER, format, 0), ChunkCatalog.LIST_BYTES);
    for (int i = 0; i < chunks; i++) {
      String id = Sha256.of(KeyLayout.id(i));
      files.create(ChunkFiles.path(FOLDER, format, id), new byte[1]);
      catalog.add(new Manifest.Chunk(id, 1, 5 << 20, 22_500, Family.CHILDREN, "ab".repeat(75)));
    }
    catalog.flush();
    Manifest manifest =
        new Manifest(
            Manifest.id(day * DAY, day),
            day * DAY,
            source(LEVEL, day),
            new StateHash("0".repeat(64), 22_500L * chunks),
            List.of(),
            Map.of(),
            format,
            catalog.chunks(),
            catalog.lists());
    byte[] json = manifest.toJson().getBytes(StandardCharsets.UTF_8);
    files.create(Backup.directory(FOLDER, manifest.id()) + "/" + Sha256.of(json) + ".json", json);
    return manifest;
  }

  @Test
  void moreThanABillionRowsAreListedAndPrunedWithShortListings() throws IOException {
    Manifest huge = synthetic(2, 1, MANY_CHUNKS);

    assertThat(huge.toJson()).hasSizeLessThan(10_000);
    assertThat(repository.find("").manifest().chunkCount()).isEqualTo(MANY_CHUNKS);
    assertThat(huge.plainBytes() / BackupReader.fileBytes(huge.plainBytes()))
        .as("files of the restored store")
        .isLessThan(600);

    for (int day = 2; day <= 4; day++) {
      synthetic(2, day, 10);
    }
    Pruning pruning = plan();
    assertThat(pruning.chunks()).hasSize(MANY_CHUNKS - 10 + huge.chunkLists().size());
    pruning.run(repository);
    assertThat(repository.backups()).hasSize(3).allMatch(Backup::isWhole);
    assertThat(files.contents).hasSize(10 + 1 + 3);
  }

  @Test
  void format1FailsAsSoonAsItsManifestIsFull() {
    AtomicInteger written = new AtomicInteger();
    files.beforeCreate(file -> written.incrementAndGet());

    assertThatThrownBy(() -> synthetic(1, 1, MANY_CHUNKS))
        .hasMessageContaining("Upgrade all masters");
    assertThat(written.get()).isBetween(50_000, MANY_CHUNKS - 1);
  }
}
