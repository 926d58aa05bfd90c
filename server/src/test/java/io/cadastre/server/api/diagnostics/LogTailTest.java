package io.cadastre.server.api.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {
  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private List<String> tail(long bytes) throws IOException {
    List<String> lines = new ArrayList<>();
    LogTail.read(directory.resolve("m1.log"), bytes, lines::add);
    return lines;
  }

  @Test
  void readsWholeLinesAcrossRotatedFiles() throws IOException {
    write("m1.9.log", "one\ntwo\n");
    write("m1.10.log", "three\n");
    write("m1.log", "four\nhalf");
    write("m1-audit.1.log", "audit\n");

    assertThat(tail(1_000)).containsExactly("one", "two", "three", "four");
    assertThat(tail(19)).containsExactly("two", "three", "four");
    assertThat(tail(18)).containsExactly("three", "four");
  }

  @Test
  void omitsALineThatIsTooLong() throws IOException {
    String longest = "\u00e9".repeat(LogTail.MAX_LINE_BYTES / 2);
    write("m1.log", "a\n" + longest + "\n" + longest + "x\nb\n");
    assertThat(tail(1 << 20)).containsExactly("a", longest, "[omitted a line of 65537 bytes]", "b");
  }

  @Test
  void aRotationDuringTheTransferLosesNothing() throws IOException {
    write("m1.1.log", "one\n");
    Path current = write("m1.log", "two\n");
    File rotated = directory.resolve("m1.2.log").toFile();
    List<String> lines = new ArrayList<>();
    LogTail.read(
        current,
        1_000,
        line -> {
          assertThat(rotated.exists() || current.toFile().renameTo(rotated)).isTrue();
          lines.add(line);
        });
    assertThat(lines).containsExactly("one", "two");
  }
}
