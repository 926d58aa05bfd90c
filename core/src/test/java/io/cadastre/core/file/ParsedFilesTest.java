package io.cadastre.core.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.ManualTimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParsedFilesTest {
  private final ManualTimeSource time = new ManualTimeSource(0);

  @Test
  void filesAreParsedAgainOnlyWhenTheirBytesDiffer(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("credentials");
    AtomicInteger parses = new AtomicInteger();
    ParsedFiles<Integer> parsed = new ParsedFiles<>(List.of(file), parses::incrementAndGet, time);
    assertThat(parsed.get()).isEqualTo(1);

    Files.writeString(file, "old");
    assertThat(parsed.get()).isEqualTo(1);
    assertThat(later(parsed)).isEqualTo(2);
    assertThat(later(parsed)).isEqualTo(2);

    FileTime modified = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.writeString(file, "new"), modified);
    assertThat(later(parsed)).isEqualTo(3);

    Files.delete(file);
    assertThat(later(parsed)).isEqualTo(4);
  }

  private int later(ParsedFiles<Integer> parsed) {
    time.advance(ParsedFiles.CHECK_INTERVAL);
    return parsed.get();
  }
}
