package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RepairTimeCommandTest {
  @Test
  void onlyAConfirmedCommandRepairs(@TempDir Path home) throws Exception {
    try (FakeMaster leader = FakeMaster.leader()) {
      leader.aheadMillis.set(7_200_000);
      CliRunner cli = new CliRunner(home).variable("CADASTRE_MASTERS", leader.address());

      assertThat(cli.run("quorum", "repair-time", "--dry-run", "--yes").out())
          .contains("Leader's clock:", "This machine:", "2 h 0 min ahead of the leader's clock");
      assertThat(cli.run("quorum", "repair-time").err()).contains("--yes");
      assertThat(leader.aheadMillis).hasValue(7_200_000);

      assertThat(cli.run("quorum", "repair-time", "--yes", "--json").out())
          .contains("\"wrong\":true", "\"repaired\":true");
      assertThat(leader.aheadMillis).hasValue(0);
      assertThat(cli.run("quorum", "repair-time").out()).contains("needs no repair");
    }
  }
}
