package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Era;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.backup.RestorePoint.Kind;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.testing.TestFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moments between backups, from an archive that three masters wrote under two leaders. Its folder
 * {@code log-archive-1} is never made anew: every later version must restore it to the hashes that
 * the masters recorded while they ran.
 */
class PointInTimeTest {
  private static final Path RESOURCES = Path.of("src/test/resources/log-archive-1");

  /** The last entry of the archive. */
  private static final long END = 116;

  @TempDir Path directory;
  private Path root;
  private Path log;

  @BeforeEach
  void copy() throws Exception {
    root = directory.resolve("repository");
    TestFiles.copy(RESOURCES, root);
    try (var files = Files.walk(root)) {
      log = files.filter(file -> file.endsWith("log")).findFirst().orElseThrow();
    }
  }

  private Repository repository() {
    return new Repository(new DirectoryFiles(root));
  }

  private RestorePlan find(Kind kind, long value) {
    return RestorePlan.find(repository(), "", new RestorePoint(kind, value));
  }

  private List<Path> logFiles() throws Exception {
    try (var files = Files.walk(log)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private JournalRestore.Restored restore(RestorePoint point, String name) throws Exception {
    JournalRestore restore = new JournalRestore(root, Progress.NONE);
    JournalRestore.Target target = new JournalRestore.Target(directory.resolve(name), "m1", null);
    return restore.restore(restore.preview("", point, target));
  }

  @Test
  void everyRecordedMomentComesBack() throws Exception {
    for (String line : Files.readAllLines(RESOURCES.resolve("state-hashes"))) {
      String[] words = line.split(" ");
      RestorePoint point = new RestorePoint(Kind.INDEX, Long.parseLong(words[0]));
      assertThat(restore(point, "at-" + words[0]).hash().orElseThrow().hash()).isEqualTo(words[1]);
    }
    assertThat(JournalVerify.verify(directory.resolve("at-19")).ok()).isTrue();
  }

  @Test
  void aTimeMeansAllThatWasDoneByThen() throws Exception {
    LogArchive archive = repository().archive(repository().backups().get(0));
    List<Long> times = new ArrayList<>();
    long latest = 0;
    for (LogFile file : archive.files(0)) {
      List<ArchivedEntry> entries = new ArrayList<>();
      archive.read(file, entries::add);
      for (ArchivedEntry entry : entries) {
        latest = Math.max(latest, LogArchive.millis(entry));
        times.add(latest);
      }
    }
    assertThat(times).hasSize((int) END + 1).isSorted();
    for (int index = 10; index < END; index += 7) {
      long at = times.get(index);
      RestorePlan restorePlan = find(Kind.TIME, at);
      assertThat(restorePlan.end()).isEqualTo(times.lastIndexOf(at));
      assertThat(restorePlan.millis()).isEqualTo(at);
      assertThat(restorePlan.nextMillis()).isGreaterThan(at);
    }
    assertThat(RestorePlan.find(repository(), "", RestorePoint.END).end()).isEqualTo(END);
    assertThat(RecoveryWindow.of(repository()))
        .singleElement()
        .satisfies(window -> assertThat(window.toIndex()).isEqualTo(END));
  }

  @Test
  void aGapIsNamedWithTheNearestMoments() throws Exception {
    Files.delete(logFiles().get(3));
    assertThat(find(Kind.INDEX, 58).stateIndex()).isEqualTo(58);
    assertThatThrownBy(() -> find(Kind.INDEX, 59))
        .hasMessageContainingAll("cannot restore to index 59", "the archived log reaches index 58");
    assertThatThrownBy(() -> find(Kind.TIME, System.currentTimeMillis()))
        .hasMessageContaining("the archived log reaches index 58");
    assertThatThrownBy(() -> find(Kind.INDEX, 0)).hasMessageContaining("The earliest backup is");
  }

  @Test
  void twoLeadersMayHaveWrittenTheSameEntries() throws Exception {
    LogArchive archive = repository().archive(repository().backups().get(0));
    List<ArchivedEntry> both = new ArrayList<>();
    List<LogFile> files = archive.files(0);
    archive.read(files.get(2), both::add);
    archive.read(files.get(3), both::add);
    archive.write(
        both.subList(5, both.size()), files.get(2).first() + 5, files.get(3).millis(), Era.FIRST);
    everyRecordedMomentComesBack();
  }

  /** Appends to the archive what a leader of a later term would have written. */
  private void archiveNext(UnaryOperator<ArchivedEntry.Builder> change) throws Exception {
    LogArchive archive = repository().archive(repository().backups().get(0));
    ArchivedEntry last = archive.lastEntry().orElseThrow();
    ArchivedEntry.Builder next = last.toBuilder().setIndex(END + 1).setTerm(last.getTerm() + 2);
    archive.write(
        List.of(change.apply(next).build()),
        END + 1,
        archive.newest().orElseThrow().millis(),
        Era.FIRST);
  }

  private void assertOnlyTheFirstHistoryIsRestored() throws Exception {
    assertThatThrownBy(() -> new JournalRestore(root, Progress.NONE).verify("", RestorePoint.END))
        .hasMessageContainingAll("two histories", "does not continue entry " + END);
    assertThatThrownBy(() -> restore(RestorePoint.END, "across"))
        .hasMessageContaining("two histories");
    assertThat(restore(new RestorePoint(Kind.INDEX, END), "before").hash()).isPresent();
  }

  @Test
  void noRestoreEntersAnotherHistoryInTheMiddleOfATerm() throws Exception {
    // An entry that is fenced, so that it would be replayed without any error.
    ByteString records =
        JournalEntry.newBuilder().setFormat(FormatVersion.ENTRY).build().toByteString();
    archiveNext(next -> next.setRecords(records));
    assertOnlyTheFirstHistoryIsRestored();
  }

  @Test
  void noRestoreEntersATermThatFollowsAnotherHistory() throws Exception {
    archiveNext(next -> next.clearRecords().setPreviousTerm(next.getTerm() - 1));
    assertOnlyTheFirstHistoryIsRestored();
  }

  /**
   * Covers a damaged file in the archived log. The error says "The archived log is damaged", with
   * the file and the entries that it covers. The exit code is 8.
   */
  @Test
  @Tag("bad-input:restore.log")
  void aDamagedFileIsNamedAndNothingChanges() throws Exception {
    Path file = logFiles().get(2);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    RestorePoint point = new RestorePoint(Kind.INDEX, 73);
    assertThatThrownBy(() -> new JournalRestore(root, Progress.NONE).verify("", point))
        .hasMessageContainingAll("archived log is damaged", file.getFileName().toString());
    assertThatThrownBy(() -> restore(point, "target"))
        .hasMessageContaining(file.getFileName().toString());
    try (var left = Files.list(directory.resolve("target"))) {
      assertThat(left.map(path -> path.getFileName().toString()).filter(n -> !n.contains("lock")))
          .isEmpty();
    }
  }
}
