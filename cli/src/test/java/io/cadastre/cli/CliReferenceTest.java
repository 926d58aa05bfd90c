package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** docs/reference/cli.md says what the commands say. */
final class CliReferenceTest {
  private static final Path PAGE = Path.of("..", "docs", "reference", "cli.md");
  private static final String REGENERATE =
      "mvn -q -pl cli -am test -Dtest=CliReferenceTest -Dcadastre.docs.write=true"
          + " -Dsurefire.failIfNoSpecifiedTests=false";

  @Test
  void thePageIsUpToDate() throws Exception {
    if (Boolean.getBoolean("cadastre.docs.write")) {
      Files.writeString(PAGE, CliReference.text());
    }
    assertThat(Files.exists(PAGE) ? Files.readString(PAGE) : "")
        .as("docs/reference/cli.md is out of date; regenerate it with:\n  %s\n", REGENERATE)
        .isEqualTo(CliReference.text());
  }

  @Test
  void namesEveryCommand() {
    assertThat(CliReference.text())
        .contains("### cadastre fs load-metadata")
        .contains("### cadastre fs xattr set")
        .contains("## cadastre report")
        .contains("| 1 | The path does not exist")
        .contains("`-DKEY=VALUE`");
  }
}
