package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.CliRunner.Result;
import io.cadastre.core.api.proto.ListPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bare numbers and unexpanded paths in options, and in the settings that commands read. */
final class DoubtfulInputTest {
  @TempDir private Path home;

  private Result run(String line) {
    return new CliRunner(home).run(line.replace("TMP", home.toString()).split(" "));
  }

  private Result runAgainstAMaster(String line) throws IOException, InterruptedException {
    FakeMaster master = FakeMaster.leader();
    try {
      master.pages.add(ListPage.newBuilder().setLast(true).build());
      return run(line + " --masters " + master.address());
    } finally {
      master.close();
    }
  }

  private Result format(String storage) throws IOException {
    Files.writeString(home.resolve("site"), "cadastre.master.storage.dir=" + storage + "\n");
    return run("journal format --yes --conf TMP/site");
  }

  /**
   * Covers {@code journal prune --keep 7}. The error says that the number needs a unit. The exit
   * code is 2.
   */
  @ParameterizedTest
  @CsvSource({
    "fs find /a --newer 20261225, --newer",
    "fs find /a --read-level bounded=2, --read-level",
    "fs find /a --timeout 60000, --timeout",
    "fs wait /a --timeout 3600, --timeout",
    "fs find /a -Dcadastre.user.call.timeout=5, cadastre.user.call.timeout",
    "fs mount --option s3.request.timeout=60 /a s3://b, s3.request.timeout",
    "fs check-mount --option s3.request.timeout=60 s3://b, s3.request.timeout",
    "fs update-mount --option s3.connect.timeout=10000 /a, s3.connect.timeout",
    "journal prune TMP --keep 604800000 --yes, --keep",
    "log-level set DEBUG --for 600, --for",
    "security init TMP/ca --ttl 36500 -Dcadastre.cluster.members=a=localhost:1:2:3, --ttl"
  })
  @Tag("bad-input:option.bare.number")
  void aDurationWithoutAUnitIsRefused(String line, String field) throws Exception {
    Result result = runAgainstAMaster(line);
    assertThat(result.exit()).as(result.err()).isEqualTo(2);
    assertThat(result.err()).contains(field, "a number needs a unit");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal prune TMP --yes --keep",
        "journal copy --from TMP --to TMP/copy --keep",
        "journal copy --from TMP --to TMP/copy --lock",
        "fs feed create /a --max-age"
      })
  void aRetentionThatCouldMeanMonthsIsRefused(String line) throws Exception {
    Result result = runAgainstAMaster(line + " 6m");
    assertThat(result.exit()).as(result.err()).isEqualTo(2);
    assertThat(result.err()).contains("minutes or months", "6min");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--sync-interval 60", "-Dcadastre.user.file.metadata.sync.interval=60"})
  void anImplausibleSyncIntervalGetsOneWarning(String option) throws Exception {
    Result result = runAgainstAMaster("fs find /a " + option);
    assertThat(result.exit()).as(result.err()).isZero();
    assertThat(result.err()).containsOnlyOnce("has no unit and is read as milliseconds");
  }

  @ParameterizedTest
  @CsvSource({
    "fs mount --option exclude=a --option exclude=b /a s3://b, --option exclude",
    "fs update-mount --option exclude=a --option=exclude=b /a, --option exclude",
    "path-conf set /a SETTING=1s SETTING=2s, SETTING",
    "-DSETTING=1s fs find /a -D SETTING=2s, -D SETTING",
    "fs find /a -DSETTING=1s -DSETTING=2s, -D SETTING"
  })
  void aNameWithTwoValuesGetsOneWarning(String line, String name) throws Exception {
    String setting = "cadastre.user.file.metadata.sync.interval";
    Result result = runAgainstAMaster(line.replace("SETTING", setting));
    assertThat(result.exit()).as(result.err()).isZero();
    assertThat(result.err())
        .containsOnlyOnce("Warning: " + name.replace("SETTING", setting) + " is given more than");
  }

  @Test
  void aNameWithTheSameValueTwiceGetsNoWarning() throws Exception {
    assertThat(runAgainstAMaster("fs update-mount --option exclude=a --option exclude=a /a").err())
        .isEmpty();
  }

  @Test
  void aBareSyncIntervalKeepsItsMeaningAndWarnsInJson() throws Exception {
    FakeMaster master = FakeMaster.leader();
    try {
      master.pages.add(ListPage.newBuilder().setLast(true).build());
      Result result = run("fs find /a --sync-interval 60 -o json --masters " + master.address());
      assertThat(result.err()).startsWith("{\"warning\":\"--sync-interval: '60' has no unit");
      assertThat(master.lists.remove().getSync().getIntervalMillis()).isEqualTo(60);
    } finally {
      master.close();
    }
  }

  @Test
  void secondsSince1970WhereMillisecondsAreExpectedAreRefused() {
    assertThat(run("quorum wait m1 --started-after 1798208405").err())
        .contains("--started-after: expected milliseconds");
  }

  @Test
  void aPlausibleBareNumberGetsNoWarning() throws Exception {
    assertThat(runAgainstAMaster("fs find /a --sync-interval 60000 --newer 0").err()).isEmpty();
  }

  /**
   * Covers {@code journal format} with {@code %HOME%/x} as a new storage directory. The error says
   * that the variable is not expanded, with the key, the file and the line. The exit code is 2.
   */
  @ParameterizedTest
  @ValueSource(strings = {"%HOME%/x", "$HOME/x", "'$HOME/x'", "~/x", "~alice/x", "{{dir}}/x"})
  @Tag("bad-input:format.unexpanded")
  void aStorageIsNotFormattedUnderAnUnexpandedName(String storage) throws IOException {
    Result result = format(storage);
    assertThat(result.exit()).isEqualTo(2);
    assertThat(result.err()).contains("cadastre.master.storage.dir", "site:1");
    assertThat(Path.of(storage.replace("'", "")).getParent()).doesNotExist();
  }

  /**
   * Covers {@code --dir=~/x}, where that literal path does not exist. The error says that {@code ~}
   * is not expanded, and shows the path that would be used. The exit code is 2.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "journal format --yes --name m1 --dir=~/x",
        "journal format --yes --name m1 --dir $HOME/x",
        "security init TMP/%USERNAME%",
        "local status --dir=~/x"
      })
  @Tag("bad-input:option.unexpanded")
  void anOptionWithAnUnexpandedPathIsRefused(String line) {
    Result result = run(line);
    assertThat(result.exit()).isEqualTo(2);
    assertThat(result.err()).contains("is not expanded, so the path is /");
  }

  @Test
  void aStorageThatExistsUnderSuchANameStaysUsable() throws IOException {
    Path storage = Files.createDirectories(home.resolve("%HOME%/x"));
    Result formatted = format(storage.toString());
    assertThat(formatted.exit()).isZero();
    assertThat(formatted.err()).containsOnlyOnce("'%HOME%' is not expanded");
    assertThat(run("journal format --yes --name m1 --dir " + storage).exit()).isZero();
  }

  @Test
  void formattingARelativeStorageSaysWhereItIs() throws IOException {
    Path storage = home.resolve("m1");
    Result result = format(Path.of("").toAbsolutePath().relativize(storage).toString());
    assertThat(result.exit()).isZero();
    assertThat(result.err())
        .contains("relative to the working directory, so the path is " + storage);
  }
}
