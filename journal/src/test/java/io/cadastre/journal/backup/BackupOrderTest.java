package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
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
  void theOperatorChoosesIfALowerEpochHasOutlivedAHigherOne() throws IOException {
    add(1, 1, SECOND_EPOCH + 5);
    String resumed = add(2, 2, 80);
    for (RestorePoint point : List.of(RestorePoint.BACKUP, RestorePoint.END)) {
      assertThatThrownBy(() -> RestorePlan.find(backups.repository(), "", point))
          .hasMessageContainingAll("--from", RECOVERED, resumed);
    }
    assertThat(backups.repository().find(resumed).id()).isEqualTo(resumed);
  }
}
