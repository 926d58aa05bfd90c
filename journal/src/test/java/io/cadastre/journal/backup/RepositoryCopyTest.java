package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.record.proto.ArchivedEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies of a source that is pruned, damaged or forged. The tests set the dates of arrival. */
class RepositoryCopyTest {
  private static final Duration KEEP = Duration.ofDays(14);

  @TempDir Path directory;
  private TestRepository source;
  private Path root;
  private DirectoryFiles copy;
  private final Set<Path> dated = new HashSet<>();

  @BeforeEach
  void create() throws IOException {
    source = new TestRepository(directory.resolve("source"));
    root = Files.createDirectory(directory.resolve("copy"));
    copy = new DirectoryFiles(root);
  }

  private RepositoryCopy.Result run(
      RepositoryFiles from, RepositoryFiles to, int day, boolean verifies) {
    return new RepositoryCopy(
            from,
            to,
            new RepositoryCopy.Settings(KEEP, Optional.empty(), verifies, false),
            Progress.NONE)
        .run(source.day(day));
  }

  /** Dates each new file when it is read back, as a store with that day's clock would have. */
  private RepositoryCopy.Result copyOn(int day) {
    return run(
        source.files,
        new InterceptedFiles(copy, (isRead, path) -> date(isRead, path, day)),
        day,
        false);
  }

  private synchronized void date(boolean isRead, String path, int day) throws IOException {
    if (isRead && dated.add(root.resolve(path))) {
      Files.setLastModifiedTime(root.resolve(path), FileTime.fromMillis(source.day(day)));
    }
  }

  private static List<String> ids(RepositoryFiles files) {
    return new Repository(files).summaries().stream().map(Backup::id).toList();
  }

  private static void assertIntact(RepositoryFiles files) {
    Repository repository = new Repository(files);
    for (Backup backup : repository.backups()) {
      assertThat(backup.problem()).isEmpty();
      new BackupReader(repository, backup, Progress.NONE).verify();
    }
  }

  private static RestorePlan toEnd(RepositoryFiles files) {
    return RestorePlan.find(new Repository(files), "", RestorePoint.END);
  }

  private String chunk() {
    return source.first.chunkFile(source.first.manifest().chunks().get(0));
  }

  private static void damage(Path file) throws IOException {
    Files.write(file, new byte[(int) Files.size(file)]);
  }

  @Test
  void theCopyRestoresToTheSamePointAndASecondRunReadsNoFileOfTheSource() {
    assertThat(copyOn(1).problems()).isEmpty();
    assertIntact(copy);
    assertThat(toEnd(copy)).isEqualTo(toEnd(source.files));
    RepositoryFiles listedOnly =
        new InterceptedFiles(source.files, (isRead, path) -> assertThat(isRead).isFalse());
    assertThat(run(listedOnly, copy, 1, false).bytes()).isZero();
  }

  @Test
  void aCopyThatStopsAtAnyFileListsOnlyCompleteBackupsAndResumes() {
    RepositoryFiles from = new DirectoryFiles(Path.of("src/test/resources/repository-2"));
    InMemoryFiles whole = new InMemoryFiles(1_000);
    run(from, whole, 0, false);
    for (int limit = 0; limit < whole.contents.size(); limit++) {
      InMemoryFiles to = new InMemoryFiles(1_000);
      AtomicInteger left = new AtomicInteger(limit);
      to.beforeCreate(file -> {
        if (left.getAndDecrement() <= 0) {
          throw new IllegalStateException("killed");
        }
      });
      assertThatThrownBy(() -> run(from, to, 0, false)).hasMessageContaining("killed");
      assertThat(ids(to)).isEmpty();
      left.set(whole.contents.size() - to.contents.size());
      assertThat(run(from, to, 0, false).problems()).isEmpty();
      assertThat(to.contents.keySet()).isEqualTo(whole.contents.keySet());
    }
  }

  @Test
  void aBackupThatIsPrunedMeanwhileIsLeftOutSilently() {
    RepositoryFiles pruned =
        new InterceptedFiles(
            source.files,
            (isRead, path) -> {
              if (path.equals(chunk())) {
                Files.delete(source.manifest(source.first.id()));
                source.files.delete(path);
              }
            });
    assertThat(run(pruned, copy, 0, false).problems()).isEmpty();
    assertThat(ids(copy)).isEmpty();
  }

  @Test
  void aDamagedChunkStopsOnlyItsOwnBackup() throws IOException {
    String other = source.add(source.day(1), 50, List.of());
    damage(source.root.resolve(chunk()));
    assertThat(copyOn(1).problems()).singleElement().asString().contains(chunk(), "SHA-256");
    assertThat(ids(copy)).containsExactly(other);
  }

  @Test
  void anOverwrittenChunkOrManifestDoesNotReachTheCopy() throws IOException {
    copyOn(0);
    damage(source.root.resolve(chunk()));
    Files.delete(source.manifest(source.first.id()));
    source.add(source.day(0), source.first.manifest().source(), List.of());
    Manifest.Chunk real = source.first.manifest().chunks().get(0);
    source.add(
        source.day(1), 50, List.of(new Manifest.Chunk(real.id(), 1, 1, 1, real.family(), "")));
    assertThat(copyOn(1).problems())
        .hasSize(2)
        .first()
        .asString()
        .contains("differs from the manifest");
    assertThat(new Repository(copy).backups()).containsExactly(source.first);
    assertIntact(copy);
  }

  @Test
  void overlappingLogFilesAreCopiedOnlyIfTheyAgree() throws IOException {
    copyOn(1);
    LogArchive archive = source.repository().archive(source.first);
    ArchivedEntry last = archive.lastEntry().orElseThrow();
    ArchivedEntry forged = last.toBuilder().clearRecords().build();
    archive.write(List.of(last), last.getIndex(), source.day(1), Era.FIRST);
    LogFile bad = archive.write(List.of(forged), last.getIndex(), source.day(1), Era.FIRST);
    RepositoryCopy.Result result = copyOn(2);
    assertThat(result.logFiles()).isOne();
    assertThat(result.problems()).singleElement().asString().contains(bad.digest(), "contradicts");
  }

  @Test
  void expiredBackupsGoWithTheirLogAndDoNotComeBack() throws IOException {
    copyOn(0);
    for (int day : List.of(1, 2, 3, 16)) {
      source.add(source.day(day), 200 + day);
      assertThat(copyOn(day).deleted()).isEmpty();
    }
    assertThat(copyOn(1_000).deleted()).as("by this host's clock alone").isEmpty();
    source.add(source.day(17), 300);
    assertThat(copyOn(17).deleted()).containsExactly(source.first.id());
    assertThat(new Repository(copy).archive(source.first).files(0)).isEmpty();
    assertThat(copyOn(17).bytes()).isZero();
    assertIntact(copy);
  }

  @Test
  void forgedBackupsDoNotAgeOutAnOldOneAndAnEarlierViewHidesThem() throws IOException {
    copyOn(1);
    RestorePlan good = toEnd(copy);
    for (int day = 100; day < 114; day++) {
      source.add(source.day(day), 1_000 + day, List.of());
      assertThat(copyOn(day).deleted()).isEmpty();
    }
    assertThat(toEnd(new EarlierFiles(copy, source.day(99)))).isEqualTo(good);
  }

  @Test
  void datesInTheFutureNeitherReplaceABackupNorKeepTheCopyFresh() throws IOException {
    copyOn(0);
    for (int day : List.of(1, 2, 3, 50)) {
      source.add(source.day(900), 1_000 + day);
      source
          .repository()
          .archive(source.first)
          .write(List.of(), 1_001 + day, source.day(900), Era.FIRST);
      assertThat(copyOn(day).deleted()).isEmpty();
    }
    assertThat(copyOn(60).recoveryPoints().values()).containsExactly(source.day(50));
  }

  @Test
  void anEmptyOrFailingSourceIsAProblemAndChangesNothing() {
    copyOn(0);
    assertThat(run(new InMemoryFiles(1), copy, 100, false).problems())
        .singleElement()
        .asString()
        .contains("no backup");
    RepositoryFiles down =
        new InterceptedFiles(
            source.files,
            (isRead, path) -> {
              throw new IOException("down");
            });
    assertThat(run(down, copy, 100, false).requestFailed()).isTrue();
    assertThat(toEnd(copy)).isEqualTo(toEnd(source.files));
  }

  @Test
  void theSourceRepairsMissingAndDamagedFilesOfTheCopy() throws IOException {
    copyOn(0);
    copy.delete(chunk());
    assertThat(copyOn(1).chunks()).isOne();
    damage(root.resolve(chunk()));
    assertThat(run(source.files, copy, 1, true).repairedFiles()).isOne();
    assertIntact(copy);
    copy.delete(chunk());
    source.files.delete(chunk());
    assertThat(copyOn(2).problems()).last().asString().contains("of the copy is unusable");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void archivedChunksAndLogFilesAreWrittenAgain(boolean verifies) {
    InMemoryFiles to = new InMemoryFiles(1_000);
    run(source.files, to, 0, false);
    to.contents.keySet().stream().filter(file -> !file.endsWith(".json")).forEach(to.archived::add);
    assertThat(run(source.files, to, 1, verifies).problems()).isEmpty();
    assertThat(to.archived).isEmpty();
    assertIntact(to);
  }

  @Test
  void anArchivedChunkThatTheSourceLacksIsAProblem() throws IOException {
    InMemoryFiles to = new InMemoryFiles(1_000);
    run(source.files, to, 0, false);
    to.archived.add(chunk());
    source.files.delete(chunk());
    assertThat(run(source.files, to, 1, false).problems())
        .last()
        .asString()
        .contains(chunk(), "archive storage class");
    assertThat(to.contents).containsKey(chunk());
  }

  @Test
  void theLeadersCheckReportsAnArchivedChunk() throws IOException {
    InMemoryFiles to = new InMemoryFiles(1_000);
    run(source.files, to, 0, false);
    RestoreCheck check = new RestoreCheck(source.first.manifest().source().groupId(), 1);
    check.run(to, 116);
    assertThat(check.problem()).isEmpty();
    to.archived.add(chunk());
    check.run(to, 116);
    assertThat(check.problem().orElseThrow().text()).contains("archive storage class");
  }

  @Test
  void aRepairedBackupIsReportedAndIsNotNew() throws IOException {
    copyOn(0);
    copy.delete(chunk());
    RepositoryCopy.Result result = copyOn(1);
    assertThat(result.backups()).isZero();
    assertThat(result.warnings())
        .singleElement()
        .asString()
        .contains(source.first.id(), "repaired");
  }

  @Test
  void aGapInTheLogIsAProblemUntilTheNextBackupAndThenAWarningOfVerify() throws IOException {
    LogArchive archive = source.repository().archive(source.first);
    ArchivedEntry later = archive.lastEntry().orElseThrow().toBuilder().setIndex(120).build();
    archive.write(List.of(later), later.getIndex(), source.day(0), Era.FIRST);
    assertThat(copyOn(1).problems())
        .singleElement()
        .asString()
        .contains("entries 117 to 119", "journal backup");

    source.add(source.day(1), 119);
    assertThat(copyOn(1))
        .satisfies(
            run -> assertThat(run.problems()).isEmpty(),
            run -> assertThat(run.warnings()).isEmpty());
    RepositoryCopy.Result verified = run(source.files, copy, 1, true);
    assertThat(verified.problems()).isEmpty();
    assertThat(verified.warnings()).singleElement().asString().contains("entries 117 to 119");
  }

  @Test
  void aCopyInsideItsSourceIsRefused() throws IOException {
    RepositoryFiles inner = new DirectoryFiles(Files.createDirectory(source.root.resolve("inner")));
    assertThatThrownBy(() -> run(source.files, inner, 0, false))
        .hasMessageContaining("is part of the source");
    assertThat(ids(inner)).isEmpty();
  }

  @Test
  void aCopyOntoItsSourceIsRefusedAndDeletesNothing() throws IOException {
    for (int day : List.of(1, 2, 3, 4, 50)) {
      Files.setLastModifiedTime(
          source.manifest(source.add(source.day(day), 200 + day)),
          FileTime.fromMillis(source.day(day)));
    }
    assertThatThrownBy(() -> run(source.files, new DirectoryFiles(source.root), 50, false))
        .hasMessageContaining("under another name");
    assertThat(ids(source.files)).hasSize(6);
  }

  @Test
  void aCopyWithTheModificationTimesOfItsSourceIsAccepted() throws IOException {
    copyOn(0);
    Files.setLastModifiedTime(
        source.manifest(source.first.id()), FileTime.fromMillis(source.day(0)));
    assertThat(copyOn(1).problems()).isEmpty();
    assertThat(copy.list(RepositoryCopy.LOCKS)).isEmpty();
  }

  @Test
  void olderStatesThatArriveLateDoNotReplaceANewerOne() throws IOException {
    source.add(source.day(4), 300);
    source.repository().archive(source.first).write(List.of(), 301, source.day(5), Era.FIRST);
    copyOn(5);
    for (int day : List.of(1, 2, 3)) {
      source.add(source.day(day), 200 + day);
    }
    RepositoryCopy.Result late = copyOn(6);
    source.add(source.day(30), 400);
    assertThat(copyOn(30).deleted()).containsExactly(source.first.id());
    assertThat(late.recoveryPoints().values()).containsExactly(source.day(5));
  }
}
