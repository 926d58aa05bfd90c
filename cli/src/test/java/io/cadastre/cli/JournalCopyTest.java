package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** `journal copy` and `--as-of` on recorded repositories. */
class JournalCopyTest {
  private static final String RESOURCES = "../journal/src/test/resources/";
  private static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";

  @TempDir Path directory;
  @TempDir Path copy;

  private CliRunner.Result journal(String words) {
    return new CliRunner(directory)
        .run(
            Stream.of(("journal " + words).split(" +"))
                .map(word ->
                    word.replace("SOURCE", RESOURCES + "repository-1")
                        .replace("COPY", copy.toString())
                        .replace("HOME", directory.toString()))
                .toArray(String[]::new));
  }

  static Stream<Path> recorded() throws IOException {
    try (Stream<Path> all = Files.list(Path.of(RESOURCES))) {
      return all
          .filter(it -> it.getFileName().toString().matches("(repository|log-archive)-.*"))
          .toList()
          .stream();
    }
  }

  @ParameterizedTest
  @MethodSource("recorded")
  void theBackupsOfEveryReleaseAreCopiedAndRestored(Path source) {
    assertThat(journal("copy --to COPY --from " + source).exit()).isZero();
    assertThat(journal("copy --json --to COPY --from " + source).out()).contains("\"bytes\":0,");
    assertThat(journal("backups COPY").out()).isEqualTo(journal("backups " + source).out());
    assertThat(journal("restore --from COPY --to-end --dir HOME/m1 --name m1 --yes").exit())
        .isZero();
  }

  @Test
  void aCopyThatIsTooOldExitsWith1EvenIfTheSourceIsGone() throws IOException {
    assertThat(journal("copy --from SOURCE --to COPY --max-age 36500d").exit()).isZero();
    try (Stream<Path> files = Files.walk(copy)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
      }
    }
    assertThat(journal("copy --from HOME/gone --to COPY").exit()).isEqualTo(7);
    CliRunner.Result old = journal("copy --from HOME/gone --to COPY --max-age 1h");
    assertThat(old.exit()).isOne();
    assertThat(old.err()).contains(CLUSTER + " is older than 1h");
    assertThat(journal("copy --from SOURCE --to COPY --max-age 1h --retired " + CLUSTER).exit())
        .isZero();
  }

  @Test
  void theEmptyMountPointOfACopyIsRefusedUntilInit() throws IOException {
    Path vault = Files.createDirectory(copy.resolve("vault"));
    assertThat(journal("copy --from SOURCE --to COPY/vault").exit()).isZero();
    Files.move(vault, copy.resolve("unmounted"));
    Files.createDirectory(vault);
    CliRunner.Result refused = journal("copy --from SOURCE --to COPY/vault");
    assertThat(refused.exit()).isEqualTo(2);
    assertThat(refused.err()).contains("is mounted", "--init");
    assertThat(vault).isEmptyDirectory();

    assertThat(journal("copy --from SOURCE --to COPY/vault --init").exit()).isZero();
    assertThat(journal("copy --from SOURCE --to COPY/vault").exit()).isZero();
    Files.move(vault, copy.resolve("new"));
    Files.move(copy.resolve("unmounted"), vault);
    assertThat(journal("copy --from SOURCE --to COPY/vault").err()).contains("another repository");
  }

  @Test
  void aHostThatCannotRememberItsCopyWarns() throws IOException {
    Files.createFile(directory.resolve(".local"));
    CliRunner.Result result = journal("copy --from SOURCE --to COPY");
    assertThat(result.exit()).isZero();
    assertThat(result.out()).contains("XDG_STATE_HOME");
  }

  @Test
  void anotherSourceIsRefusedUntilInit() throws IOException {
    Files.createDirectory(copy.resolve("00000000-0000-4000-8000-00000000f002"));
    CliRunner.Result refused = journal("copy --from SOURCE --to COPY");
    assertThat(refused.exit()).isEqualTo(7);
    assertThat(refused.out()).contains("is not the source of the earlier runs", "--init");
    assertThat(copy.resolve(CLUSTER)).doesNotExist();
    assertThat(journal("copy --from SOURCE --to COPY --init").exit()).isZero();
    assertThat(journal("copy --from SOURCE --to COPY").exit()).isZero();
  }

  @Test
  void aRunWithoutLocksOnALockedCopyWarns() throws IOException {
    Files.createFile(Files.createDirectory(copy.resolve("copy-locks")).resolve("COMPLIANCE-1"));
    assertThat(journal("copy --from SOURCE --to COPY").out()).contains("Without --lock");
  }

  @Test
  void theOtherMastersAreRestoredFromTheSameView() {
    journal("copy --from SOURCE --to COPY");
    assertThat(journal("restore --from COPY --as-of 1h --verify-only").err()).contains("no backup");
    assertThat(journal("restore --from COPY --as-of 0s --dir HOME/m1 --name m1 --yes").out())
        .contains(" --as-of 20");
  }

  @ParameterizedTest
  @CsvSource({
    "--from SOURCE --to COPY --keep 30, needs a unit",
    "--from SOURCE --to COPY --lock 0d, at least 1s",
    "--from SOURCE --to COPY --lock 7d, cannot lock files",
    "--from SOURCE --to COPY --lock-mode governance, needs --lock",
    "--from SOURCE --to COPY --to-option a=b, --to-option applies only to store URIs",
    "--from SOURCE --to COPY/unmounted, mount or create it",
    "--from s3://ops --option s3.endpoint=http://127.0.0.1:1/ --to s3://ops/copy --to-option s3.endpoint=http://127.0.0.1:1, is part of the source",
    "--from COPY/ --to COPY, is part of the source",
    "--from SOURCE/" + CLUSTER + " --to COPY, pass the repository that contains it"
  })
  @Tag("bad-input:journal.copy")
  void aMistakeIsRefusedBeforeAnythingIsWritten(String arguments, String message) {
    CliRunner.Result result = journal("copy " + arguments);
    assertThat(result.err()).contains(message);
    assertThat(result.exit()).isEqualTo(2);
    assertThat(copy).isEmptyDirectory();
  }

  @Test
  void aLinkIntoTheSourceIsRefused() throws IOException {
    Files.createSymbolicLink(
        directory.resolve("link"), Files.createDirectory(copy.resolve("inner")));
    assertThat(journal("copy --from COPY --to HOME/link").err()).contains("is part of the source");
  }
}
