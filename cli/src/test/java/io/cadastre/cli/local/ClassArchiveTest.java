package io.cadastre.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Making one for real takes an installation; scripts/test does that. */
class ClassArchiveTest {
  @TempDir Path lib;
  private Path jar;

  @BeforeEach
  void library() throws IOException {
    jar = Files.write(lib.resolve("cadastre-a.jar"), new byte[] {1});
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
  }

  private ClassArchive archive() {
    return new ClassArchive(jar.toString(), "mixed mode, sharing");
  }

  private Path made() throws IOException {
    return Files.write(archive().file().orElseThrow(), new byte[] {2});
  }

  @Test
  void itIsUsedOnceItIsThere() throws IOException {
    assertThat(archive().isMissing()).isTrue();
    assertThat(archive().options()).isEmpty();
    Path made = made();
    assertThat(archive().isMissing()).isFalse();
    assertThat(archive().options()).contains("-XX:SharedArchiveFile=" + made);
  }

  @Test
  void anAotCacheHasItsOwnFileAndOption() throws IOException, InterruptedException {
    Path classes = made();
    ClassArchive cache = new ClassArchive(jar.toString(), "sharing", true);
    assertThat(cache.isMissing()).isTrue();
    cache.prepare(List.of());
    assertThat(classes).exists();
    Path made = Files.write(cache.file().orElseThrow(), new byte[] {2});
    assertThat(cache.options()).contains("-XX:AOTCache=" + made);
  }

  @Test
  void anAotCacheIsMadeWithoutMachineCode() {
    assertThat(new ClassArchive(jar.toString(), "sharing", true).rehearsal(List.of(), jar))
        .containsSubsequence("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching", "-cp");
  }

  @Test
  void itIsMadeAnewForOtherContentOfTheSameSizeAndTime() throws IOException {
    made();
    Files.write(jar, new byte[] {9});
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
    assertThat(archive().isMissing()).isTrue();
    assertThat(archive().options()).isEmpty();
  }

  /**
   * The JVM does not use an archive whose libraries have other times: a copy, an unpacked image.
   */
  @Test
  void itIsMadeAnewForTheSameContentWithAnotherTime() throws IOException {
    made();
    Files.setLastModifiedTime(jar, FileTime.fromMillis(2_000_000));
    assertThat(archive().isMissing()).isTrue();
    assertThat(archive().options()).isEmpty();
  }

  /** The layers of an image keep whole seconds, and the JVM compares no more. */
  @Test
  void itSurvivesTheLossOfAFractionOfASecond() throws IOException {
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_250));
    made();
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
    assertThat(archive().options()).isNotEmpty();
  }

  @Test
  void classesThatLieInDirectoriesHaveNone() throws IOException, InterruptedException {
    ClassArchive archive = new ClassArchive(lib.resolve("classes") + ":" + jar);
    assertThat(archive.isMissing()).isFalse();
    archive.prepare(List.of());
    assertThat(names()).containsExactly("cadastre-a.jar");
  }

  @Test
  void aRehearsalThatFailsLeavesNothingAndOlderOnesGo() throws IOException, InterruptedException {
    Files.write(lib.resolve("master-1.2.jsa"), new byte[] {3});
    archive().prepare(List.of());
    assertThat(names()).containsExactly("cadastre-a.jar");
    assertThat(archive().options()).isEmpty();
  }

  @Test
  void aJavaWithoutItsOwnArchiveDoesNotRehearseAtEveryStart() throws Exception {
    Files.write(lib.resolve("master-1.2.jsa"), new byte[] {3});
    ClassArchive archive = new ClassArchive(jar.toString(), "mixed mode");
    assertThat(archive.isMissing()).isFalse();
    archive.prepare(List.of());
    assertThat(names()).contains("master-1.2.jsa");
  }

  @Test
  void aRehearsalThatTimedOutIsNotRepeatedAtEveryStart() throws Exception {
    // This JVM waits until its pause file is deleted, so it cannot end before the timeout.
    List<String> paused =
        List.of(
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:+PauseAtStartup",
            "-XX:PauseAtStartupFile=" + lib.resolve("paused"));
    assertThat(archive().prepare(paused, Duration.ZERO))
        .contains("The temporary cluster failed: it took more than 0 s");
    assertThat(archive().isMissing()).isFalse();
    assertThat(archive().options()).isEmpty();

    Path marker = Path.of(archive().file().orElseThrow() + ".timeout");
    Files.setLastModifiedTime(marker, FileTime.fromMillis(1_000_000));
    assertThat(archive().isMissing()).isTrue();
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(lib)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }
}
