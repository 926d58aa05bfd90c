package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingWarningsInHealthTest {
  @Test
  void aMasterWithDoubtfulSettingsServesAndReportsThem(@TempDir Path directory) {
    try (TestMaster master =
        TestMaster.in(directory)
            .with("cadastre.user.file.metadata.sync.interval", "604800")
            .with("cadastre.master.disk.free.min", "10")
            .withHttp()) {
      assertThat(master.start().http("/health"))
          .contains("cadastre.user.file.metadata.sync.interval: '604800' has no unit")
          .contains("cadastre.master.disk.free.min: '10' has no unit")
          .contains("\"DOUBTFUL_SETTING\"");
      assertThat(master.client().admin().report(master.address()).getLinesList())
          .filteredOn(line -> line.getCode().equals("DOUBTFUL_SETTING"))
          .extracting(ReportLine::getValue)
          .anyMatch(text -> text.startsWith("cadastre.user.file.metadata.sync.interval"))
          .noneMatch(text -> text.contains("fsync"));
      assertThat(master.http("/metrics"))
          .containsPattern("cadastre_health_warnings\\{code=\"DOUBTFUL_SETTING\"} [2-9]")
          .contains("cadastre_health_warnings{code=\"DISK_LOW\"} 0");
      Shell shell = new Shell(directory, master.address());
      assertThat(shell.run("health").succeeds().out())
          .contains("\nWarning: m1: ", "'604800' has no unit");
      assertThat(shell.run("health", "--json").succeeds().out())
          .contains(
              "\"healthy\":true",
              "{\"master\":\"m1\",\"code\":\"DOUBTFUL_SETTING\",\"text\":\"",
              "\"warningsUnknown\":[]");
    }
  }

  @Test
  void healthSaysThatBackupsAreOffUntilThereIsARepository(@TempDir Path directory)
      throws IOException {
    try (TestMaster master = TestMaster.in(directory.resolve("master")).start()) {
      Shell shell = new Shell(directory, master.address());
      master.client().exists("/");
      assertThat(shell.run("health").succeeds().out()).contains("\nBackups are off on m1;");
      assertThat(shell.run("health", "--json").out()).contains("\"backupsOff\":[\"m1\"]");

      Path repository = Files.createDirectory(directory.resolve("backups"));
      master.with("cadastre.master.backup.repository", repository.toString()).restart();
      master.client().exists("/");

      assertThat(shell.run("health").succeeds().out()).doesNotContain("Backups are off");
    }
  }
}
