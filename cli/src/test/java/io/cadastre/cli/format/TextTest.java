package io.cadastre.cli.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.Glob;
import io.cadastre.core.testing.Waits;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sizes, times, modes, globs, tables. */
final class TextTest {
  @ParameterizedTest
  @CsvSource({
    "0,0",
    "1023,1023",
    "1024,1 K",
    "1536,1.5 K",
    "1048575,1 M",
    "1048576,1 M",
    "21474836480,20 G",
    "9223372036854775807,8 E"
  })
  void humanSizes(long bytes, String text) {
    assertThat(SizeText.human(bytes)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"500,500", "64KB,65536", "64k,65536", "1 MiB,1048576", "1GB,1073741824", "7b,7"})
  void parsesSizes(String text, long bytes) {
    assertThat(SizeText.parse(text, "--larger")).isEqualTo(bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-1", "0.0001K", "KB", "10X", "99999999999P", "1iB"})
  void refusesWrongSizes(String text) {
    assertThatThrownBy(() -> SizeText.parse(text, "--larger"))
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT))
        .hasMessageStartingWith("--larger: got '" + text + "'")
        .hasMessageContaining("; expected a size");
  }

  @ParameterizedTest
  @CsvSource({
    "2w,1209600000",
    "500ms,500",
    "10s,10000",
    "5m,300000",
    "24h,86400000",
    "7d,604800000",
    "10 s,10000",
    "1.5s,1500"
  })
  void parsesDurations(String text, long millis) {
    assertThat(DurationType.read(text, "--newer").toMillis()).isEqualTo(millis);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-5", "1.5", "s", "10y", "999999999999999d"})
  void refusesWrongDurations(String text) {
    assertThatThrownBy(() -> DurationType.read(text, "--newer"))
        .hasMessageStartingWith("--newer: got '" + text + "'")
        .hasMessageContaining("; expected a duration");
  }

  @ParameterizedTest
  @CsvSource({
    "2026-11-21,2026-11-20T15:00:00Z",
    "2026-11-21 22:03,2026-11-21T13:03:00Z",
    "2026-11-21T13:03:07.250Z,2026-11-21T13:03:07.250Z",
    "22:03,2026-11-21T13:03:00Z",
    "9:05:01,2026-11-21T00:05:01Z",
    "22:04,2026-11-20T13:04:00Z",
    "3m ago,2026-11-21T13:00:07.250Z"
  })
  void momentsOfThePast(String text, Instant moment) {
    long now = 1_795_266_187_250L;
    assertThat(TimeText.parseSince(text, "--newer", now, ZoneId.of("Asia/Tokyo")))
        .isEqualTo(moment.toEpochMilli());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "25:00", "14:3", "2026-13-01", "soon"})
  void refusesWhatIsNoMoment(String text) {
    assertThatThrownBy(() -> TimeText.parseSince(text, "--newer", 0, ZoneId.of("UTC")))
        .hasMessageStartingWith("--newer: got '" + text + "'")
        .hasMessageContaining("; expected a date such as");
  }

  @ParameterizedTest
  @CsvSource({
    "0,0 ms",
    "999,999 ms",
    "1000,1.0 s",
    "59999,59.9 s",
    "200000,3 min 20 s",
    "7500000,2 h 5 min"
  })
  void elapsed(long millis, String text) {
    assertThat(TimeText.elapsed(millis)).isEqualTo(text);
  }

  @Test
  void timesLocalAndUtc() {
    long millis = 1_795_266_187_250L;
    ZoneId zone = ZoneId.of("Asia/Tokyo");

    assertThat(TimeText.minute(millis, zone)).isEqualTo("2026-11-21 22:03");
    assertThat(TimeText.full(millis, zone))
        .isEqualTo("2026-11-21 22:03:07.250 +09:00 (2026-11-21T13:03:07.250Z)");
    assertThat(TimeText.full(0, zone)).isEqualTo("never");
  }

  @ParameterizedTest
  @CsvSource({
    "d,0755,drwxr-xr-x", "-,0644,-rw-r--r--", "l,0777,lrwxrwxrwx", "-,4755,-rwsr-xr-x",
    "-,4644,-rwSr--r--", "-,2755,-rwxr-sr-x", "d,1777,drwxrwxrwt", "d,1776,drwxrwxrwT",
    "-,0000,----------"
  })
  void modes(char type, String mode, String text) {
    assertThat(ModeText.of(type, Integer.parseInt(mode, 8))).isEqualTo(text);
    assertThat(ModeText.given(text)).isEqualTo(mode);
  }

  @ParameterizedTest
  @CsvSource({
    "*.txt,a.txt,true", "*.txt,a.txt.gz,false", "?,ü,true", "?,😀,true", "[a-c]x,bx,true",
    "[a-c]x,dx,false", "[!a-c]x,dx,true", "[!a-c]x,ax,false", "a\\*,a*,true", "a\\*,ab,false",
    "[]]x,]x,true", "[a-]x,-x,true", "a.c,abc,false", "*,,true", "[.*]x,ax,false"
  })
  void globs(String glob, String name, boolean matches) {
    assertThat(Glob.of(glob).matches(name == null ? "" : name)).isEqualTo(matches);
  }

  @Test
  void manyStarsDoNotBacktrack() {
    String name = "a".repeat(250);
    assertTimeoutPreemptively(
        Waits.TIMEOUT,
        () -> {
          assertThat(Glob.of("*".repeat(30) + ".csv").matches(name)).isFalse();
          assertThat(Glob.ignoringCase("*A*[a-c]*?".repeat(10) + "b").matches(name)).isFalse();
          assertThat(Glob.of("*a".repeat(30) + "*b*").matches(name + "b" + name)).isTrue();
          assertThat(Glob.of("a*ab*ab").matches("aabab")).isTrue();
          assertThat(Glob.of("a*ab*ab").matches("abab")).isFalse();
        });
  }

  @Test
  void refusesWrongGlobs() {
    assertThatThrownBy(() -> Glob.of("[a")).hasMessage("'[a' is not a valid pattern: unclosed [");
    assertThatThrownBy(() -> Glob.of("[z-a]")).hasMessageContaining("invalid character range");
  }

  @Test
  void tables() {
    assertThat(new Table("A", "LONG").row("xyz", "").row("", 7).lines())
        .containsExactly("A    LONG", "xyz  -", "-    7");
  }
}
