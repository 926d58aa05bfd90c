package io.cadastre.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupOrderTest {
  @Test
  void ofTwoBackupsInOneSecondTheHigherIndexIsTheNewest(@TempDir Path directory)
      throws IOException {
    TestRepository backups = new TestRepository(directory.resolve("repository"));
    backups.add(backups.day(1), 9);
    String newest = backups.add(backups.day(1), 13);
    assertThat(backups.repository().find("").id()).isEqualTo(newest);
  }
}
