package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.tools.JournalRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A request that fails is never taken for damage or absence. */
class TransientErrorTest {
  @TempDir Path directory;
  private TestRepository test;

  @BeforeEach
  void copy() throws IOException {
    test = new TestRepository(directory.resolve("repository"));
  }

  /**
   * Fails each request of the work in turn, with a 503 and with the 404 of a proxy. The work must
   * give its usual result or end as UNAVAILABLE.
   */
  private void survivesEachFailure(Function<RepositoryFiles, Object> work) {
    AtomicInteger requests = new AtomicInteger();
    Object usual =
        work.apply(new InterceptedFiles(test.files, (isRead, path) -> requests.incrementAndGet()));
    for (int run = 0; run < 2 * requests.get(); run++) {
      AtomicInteger left = new AtomicInteger(run / 2);
      boolean notFound = run % 2 == 1;
      InterceptedFiles.Hook hook =
          (isRead, path) -> {
            if (left.getAndDecrement() == 0) {
              throw isRead && notFound ? new NoSuchFileException(path) : new IOException("503");
            }
          };
      try {
        assertThat(work.apply(new InterceptedFiles(test.files, hook))).isEqualTo(usual);
      } catch (MetadataException e) {
        assertThat(e.code()).as(e.getMessage()).isEqualTo(ErrorCode.UNAVAILABLE);
      }
    }
  }

  @Test
  void pruningKeepsTheLogOfABackupThatCannotBeRead() throws IOException {
    test.add(test.day(1), 80);
    survivesEachFailure(
        files -> Pruning.of(new Repository(files), Duration.ofDays(7), test.day(2)));
  }

  @Test
  void aRestoreDoesNotReportDamage() {
    survivesEachFailure(
        files -> new JournalRestore(files, Progress.NONE).verify("", RestorePoint.END).end());
    survivesEachFailure(files -> new JournalRestore(files, Progress.NONE).verify(""));
  }

  @Test
  void aRestoreDoesNotStopAtAnEarlierPointOrDenyAReachableOne() throws IOException {
    test.add(test.day(1), 500);
    survivesEachFailure(files -> RestorePlan.find(new Repository(files), "", RestorePoint.END));
    for (long index : new long[] {50, 500}) {
      RestorePoint point = new RestorePoint(RestorePoint.Kind.INDEX, index);
      survivesEachFailure(files -> RestorePlan.find(new Repository(files), "", point));
    }
    survivesEachFailure(files -> RecoveryWindow.of(new Repository(files)));
    survivesEachFailure(files -> new Repository(files).newest());
  }

  @Test
  void aTakeOverDoesNotOverlookALaterEpoch() throws IOException {
    test.add(
        test.day(1),
        test.source(UUID.randomUUID().toString(), 2, 5, 1_000_000_000_005L),
        test.first.manifest().chunks());
    JournalRestore.Target first =
        new JournalRestore.Target(directory.resolve("m"), "m", null, true);
    UUID group =
        new JournalRestore(test.files, Progress.NONE)
            .preview(test.first.id(), first)
            .target()
            .groupId();
    // The group id is a digest of the epoch, so a second master must compute the same epoch.
    JournalRestore.Target second = new JournalRestore.Target(first.storage(), "m", group, true);
    survivesEachFailure(files ->
        new JournalRestore(files, Progress.NONE).preview(test.first.id(), second).target());
  }

  @Test
  void anUnreadableOldManifestDoesNotBlockTheNewestBackup() throws IOException {
    String newest = test.add(test.day(1), 80);
    Repository repository =
        new Repository(
            new InterceptedFiles(
                test.files,
                (isRead, path) -> {
                  if (isRead && path.contains(test.first.id())) {
                    throw new IOException("403 InvalidObjectState");
                  }
                }));
    assertThat(repository.backups())
        .extracting(Backup::state)
        .containsExactly(Backup.State.UNREADABLE, Backup.State.CONFIRMED);
    assertThat(RestorePlan.find(repository, "", RestorePoint.END).backup().id()).isEqualTo(newest);
  }

  @Test
  void aDirectoryThatCannotBeReachedIsNotEmpty() throws IOException {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), directory.resolve("loop"));
    assertThatThrownBy(() -> new DirectoryFiles(loop.resolve("r")).list(""))
        .isInstanceOf(IOException.class);

    Files.move(test.root, directory.resolve("unmounted"));
    assertThatThrownBy(() -> test.files.list(test.first.folder() + "log"))
        .hasMessageContaining("has disappeared");
    assertThatThrownBy(() -> test.files.create("a/b", new byte[1]))
        .hasMessageContaining("has disappeared");
  }
}
