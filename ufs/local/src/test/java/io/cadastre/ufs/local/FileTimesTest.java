package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times before 1970, and outside the range of 64-bit nanoseconds, which is 1677 to 2262. */
class FileTimesTest {
  @TempDir Path root;

  /** Dates a file with `touch`; skips the test if the file system cannot hold the time. */
  private UfsStatus dated(String time) throws Exception {
    Path file = root.resolve("f");
    assertThat(new ProcessBuilder("touch", "-d", time, file.toString()).start().waitFor()).isZero();
    assumeTrue(
        Files.getLastModifiedTime(file).toInstant().equals(Instant.parse(time)),
        "this file system cannot store the time");
    return FileAttributes.of(file).toStatus("f", "", "", "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2400-01-02T03:04:05.678Z",
        "1969-12-31T23:59:59.999999999Z",
        "1910-01-02T03:04:05.678Z",
        "1601-01-01T00:00:00Z"
      })
  void aTimeIsReadAsItIsRoundedDown(String time) throws Exception {
    assertThat(dated(time).mtimeMillis()).isEqualTo(Instant.parse(time).toEpochMilli());
  }

  @Test
  void twoTimesAfter2262AreDifferentContents() throws Exception {
    String first = dated("2400-01-01T00:00:00Z").fingerprint();
    String second = dated("2401-01-01T00:00:00Z").fingerprint();
    assertThat(FileAttributes.isSameContent(first, second)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "2020-09-13T12:26:40.123456789Z, 1600000000123456789",
    "1969-12-31T23:59:58.5Z, -1500000000"
  })
  void theFingerprintOfAnOrdinaryFileHoldsItsNanoseconds(String time, long nanos) throws Exception {
    assertThat(dated(time).fingerprint()).startsWith("0-" + Long.toHexString(nanos) + "-");
  }

  @Test
  void aTimeAfter2262IsWrittenAsItIs() throws Exception {
    dated("2401-01-01T00:00:00Z");
    Instant time = Instant.parse("2400-01-02T03:04:05.678Z");
    try (UnderFileSystem store = new UnderFileSystems().open(root.toString(), Map.of())) {
      store.setAttributes(
          "f",
          UfsAttributes.NONE.withMtimeMillis(time.toEpochMilli()),
          StoreDeadline.afterMillis(60_000));
    }
    assertThat(Files.getLastModifiedTime(root.resolve("f")).toInstant()).isEqualTo(time);
  }
}
