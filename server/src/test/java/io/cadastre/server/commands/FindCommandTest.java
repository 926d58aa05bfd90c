package io.cadastre.server.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** `fs find` selects the same files of a local mount as GNU find does. */
@EnabledOnOs(OS.LINUX)
final class FindCommandTest extends CommandsAgainstMaster {
  private static final long[] SIZES = {
    0, 1, 2, 3, 512, 513, 1024, 1025, 1 << 20, (1 << 20) + 1, (1 << 30) + 1
  };
  private static final int[] AGE_HOURS = {-30, -1, 1, 23, 25, 47, 49, 71, 73, 24 * 400, 24 * 900};

  @BeforeAll
  void fill() throws IOException {
    for (int i = 0; i < SIZES.length; i++) {
      Path file = Files.createDirectories(store.resolve("d" + i + "/sub")).resolve("f");
      try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
        sparse.setLength(SIZES[i]);
      }
      FileTime time = FileTime.from(Instant.now().minus(Duration.ofHours(AGE_HOURS[i])));
      Files.setLastModifiedTime(file, time);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-maxdepth 0",
        "-maxdepth 1",
        "-maxdepth 2",
        "-maxdepth 3 -mtime -3",
        "-size 0",
        "-size -0",
        "-size 1",
        "-size +1b",
        "-size 2c",
        "-size -3c",
        "-size 2w",
        "-size 1k",
        "-size -2k",
        "-size -1M",
        "-size 1M",
        "-size +1M",
        "-size 2G",
        "-size +2c -size -2k",
        "-size -99999999999G",
        "-mtime 0",
        "-mtime -0",
        "-mtime +0",
        "-mtime 1",
        "-mtime -1",
        "-mtime +1",
        "-mtime -3",
        "-mtime +0 -mtime -3",
        "-mtime +365 -size +1G"
      })
  void agreesWithFind(String tests) throws Exception {
    assertAgrees("-type f " + tests);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-maxdepth 0",
        "-mindepth 0",
        "-mindepth 0 -maxdepth 2",
        "-mindepth 2",
        "-mindepth 2 -maxdepth 1"
      })
  void depthsAgreeWithFind(String tests) throws Exception {
    assertAgrees(tests);
  }

  private void assertAgrees(String tests) throws Exception {
    List<String> words = new ArrayList<>(List.of("find", "."));
    words.addAll(List.of(tests.split(" ")));
    Process find = new ProcessBuilder(words).directory(store.toFile()).start();
    Stream<String> expected = new String(find.getInputStream().readAllBytes(), UTF_8).lines();
    assertThat(find.waitFor()).isZero();

    words.set(1, "/w");
    assertThat(fs(words.toArray(String[]::new)).out().lines())
        .containsExactlyInAnyOrderElementsOf(expected.map(it -> "/w" + it.substring(1)).toList());
  }
}
