package io.cadastre.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.CliRunner;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes that the drill reports before it contacts a cluster. */
class DrillInputTest {
  @TempDir Path home;

  private CliRunner.Result drill(String... options) {
    return new CliRunner(home)
        .variable("CADASTRE_MASTERS", "127.0.0.1:1")
        .run(Stream.concat(Stream.of("drill"), Stream.of(options)).toArray(String[]::new));
  }

  private static void assertRefused(CliRunner.Result result, String words) {
    assertThat(result.err()).contains(words);
    assertThat(result.exit()).isEqualTo(2);
  }

  @Test
  void aRecoveryThatCannotWorkIsRefusedBeforeTheFault() {
    assertRefused(drill("--fault=:", "--recover=echo 'up"), "--recover is not a valid shell");
    assertRefused(drill("--fault=:", "--recover="), "--recover is empty");
    assertRefused(
        drill("--fault=:", "--recover=echo ${CADASTRE_LEADER_IP}"),
        "$CADASTRE_LEADER_IP is not set");
  }

  @Test
  void aVariableInDoubleQuotesGetsAWarning() {
    for (String expanded : new String[] {"echo ", "echo  up", "echo to- up"}) {
      assertThat(drill("--fault=" + expanded, "--recover=").err()).contains("single quotes.");
    }
    assertThat(drill("--fault=echo -- up", "--recover=").err()).doesNotContain("Warning");
  }

  @Test
  void aTimeoutOfMillisecondsIsRefused() {
    assertRefused(drill("--fault=:", "--timeout=30ms"), "at least 1s");
  }

  @Test
  void restoreDoesNotIgnoreOptionsBeforeIt() {
    assertRefused(drill("--in", "/var/tmp", "restore"), "--in before `restore`");
    assertRefused(drill("--wait", "restore"), "--wait before `restore`");
    assertRefused(drill("--json", "restore", "--timeout=1s"), "Missing backup repository");
  }
}
