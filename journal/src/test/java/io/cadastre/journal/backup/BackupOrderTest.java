package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupOrderTest {
  private static final long SECOND_EPOCH = 1L << 48;
  private static final String RECOVERED = UUID.randomUUID().toString();

  private TestRepository backups;

  @BeforeEach
  void copy(@TempDir Path directory) throws IOException {
    backups = new TestRepository(directory.resolve("repository"));
  }

  /** Adds a backup that a master with its own date wrote on a day of cluster time. */
  private String add(int day, int writersDay, long index) throws IOException {
    String cluster = backups.first.clusterId();
    boolean recovered = index > SECOND_EPOCH;
    Manifest.Source source =
        new Manifest.Source(
            "test",
            "m1",
            cluster,
            recovered ? RECOVERED : cluster,
            recovered ? 2 : 1,
            4,
            1,
            index % SECOND_EPOCH,
            index,
            backups.day(day));
    return backups.add(backups.day(writersDay), source, List.of());
  }

  @Test
  void ofTwoBackupsInOneSecondTheHigherIndexIsTheNewest() throws IOException {
    add(1, 1, 9);
    String newest = add(1, 1, 13);
    assertThat(backups.repository().find("").id()).isEqualTo(newest);
  }

  @Test
  void theLatestStateIsTheNewestWhateverItsDate() throws IOException {
    add(1, 30, 9);
    String newest = add(2, -30, 13);
    assertThat(backups.repository().find("").id()).isEqualTo(newest);
    assertThat(backups.repository().newest().stateIndex()).isEqualTo(13);
    assertThat(backups.repository().newest().confirmedMillis()).isEqualTo(backups.day(2));

    String recovered = add(3, 3, SECOND_EPOCH + 5);
    assertThat(backups.repository().find("").id()).isEqualTo(recovered);
  }

  @Test
  void wrongDatesNeitherKeepOldStatesNorExpireNewOnes() throws IOException {
    List<String> old = List.of(backups.first.id(), add(1, 90, 9), add(91, 91, 10), add(3, 3, 11));
    for (int day = 15; day < 20; day++) {
      add(day, day - 100, day);
    }
    assertThat(Pruning.of(backups.repository(), Duration.ofDays(7), backups.day(20)).backups())
        .extracting(Backup::id)
        .isEqualTo(old);
  }

  @Test
  void theOperatorChoosesIfALowerEpochHasRunBesideAHigherOne() throws IOException {
    add(1, 1, SECOND_EPOCH + 5);
    add(2, 2, 70);
    add(3, 3, SECOND_EPOCH + 9);
    String resumed = addStoredOn(4, 80);
    for (RestorePoint point : List.of(RestorePoint.BACKUP, RestorePoint.END)) {
      assertThatThrownBy(() -> RestorePlan.find(backups.repository(), "", point))
          .hasMessageContainingAll("--from", RECOVERED, resumed);
    }
    assertThat(backups.repository().find(resumed).id()).isEqualTo(resumed);
  }

  /** Adds a backup, and lets the store confirm its date. */
  private String addStoredOn(int day, long index) throws IOException {
    String id = add(day, day, index);
    Files.setLastModifiedTime(backups.manifest(id), FileTime.fromMillis(backups.day(day)));
    return id;
  }

  private void archiveIdleTime(String group, int day) throws IOException {
    new LogArchive(backups.files, group + "/").write(List.of(), 6, backups.day(day), Era.FIRST);
  }

  private void assertOperatorChooses() {
    assertThatThrownBy(() -> backups.repository().find("")).hasMessageContaining("--from");
  }

  @Test
  void anEpochThatResumedAfterAnUndoneRecoveryIsTheNewest() throws IOException {
    String undone = add(1, 1, SECOND_EPOCH + 5);
    String resumed = addStoredOn(2, 80);
    for (RestorePoint point : List.of(RestorePoint.BACKUP, RestorePoint.END)) {
      Backup found = RestorePlan.find(backups.repository(), "", point).backup();
      assertThat(found.id()).isEqualTo(resumed);
      assertThat(backups.repository().undoneBefore(found).map(Backup::id)).contains(undone);
    }
  }

  @Test
  void aRecoveryThatKeepsArchivingIsNotUndone() throws IOException {
    add(1, 1, SECOND_EPOCH + 5);
    addStoredOn(2, 80);
    archiveIdleTime(RECOVERED, 3);
    assertOperatorChooses();
  }

  @Test
  void idleOldMastersDoNotUndoARecovery() throws IOException {
    add(1, 1, SECOND_EPOCH + 5);
    archiveIdleTime(backups.first.clusterId(), 2);
    archiveIdleTime(RECOVERED, 3);
    addStoredOn(4, 80);
    assertOperatorChooses();
  }

  @Test
  void aWrongDateDoesNotUndoARecovery() throws IOException {
    Files.setLastModifiedTime(
        backups.manifest(add(30, 30, 80)), FileTime.fromMillis(backups.day(0)));
    add(1, 1, SECOND_EPOCH + 5);
    assertOperatorChooses();
  }
}
