package io.cadastre.cli.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.MetadataException;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Points in time as a user in Berlin types them. */
final class PointInTimeTest {
  private static final Instant NOW = Instant.parse("2026-12-25T18:30:00Z");

  private static Instant parse(String text, Instant now) {
    return Instant.ofEpochMilli(
        TimeText.parseSince(text, "--to-time", now.toEpochMilli(), ZoneId.of("Europe/Berlin")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-12-25 14:20 UTC                          | 2026-12-25T14:20:00Z
          2026-12-25T14:20:05+0100                      | 2026-12-25T13:20:05Z
          2026-12-25 14:20:05 +0100                     | 2026-12-25T13:20:05Z
          2026-12-25 14:20:05-05                        | 2026-12-25T19:20:05Z
          2026-12-25 14:20:05.5 +05:30                  | 2026-12-25T08:50:05.500Z
          2026-12-25T14:20:05.123456+00:00              | 2026-12-25T14:20:05.123Z
          2026-12-25T14:20:05.123999999Z                | 2026-12-25T14:20:05.123Z
          2026-12-25t14:20:05,12z                       | 2026-12-25T14:20:05.120Z
          2026-12-25 14:20:05 -0600 CST                 | 2026-12-25T20:20:05Z
          2026-12-25T14:20:05+09:00[Asia/Tokyo]         | 2026-12-25T05:20:05Z
          2026-12-25 14:20 America/New_York             | 2026-12-25T19:20:00Z
          20261221T072423Z                              | 2026-12-21T07:24:23Z
          2026-12-25 9:05                               | 2026-12-25T08:05:00Z
          2026/12/25 14:20                              | 2026-12-25T13:20:00Z
          '  2026-12-25\u00a0 14:20 '                   | 2026-12-25T13:20:00Z
          2024-02-29                                    | 2024-02-28T23:00:00Z
          Fri Dec 25 14:20:05 UTC 2026                  | 2026-12-25T14:20:05Z
          Sat Dec  5 02:20:05 PM CET 2026               | 2026-12-05T13:20:05Z
          Fri 25 Dec 2026 12:20:05 AM CET               | 2026-12-24T23:20:05Z
          Fri 25 Dec 14:20:05 GMT 2026                  | 2026-12-25T14:20:05Z
          Fri Dec 25 14:20:05 2026 -0800                | 2026-12-25T22:20:05Z
          Fri, 25 Dec 2026 14:20:05 +0000               | 2026-12-25T14:20:05Z
          Fri 2026-12-25 14:20:05 CET                   | 2026-12-25T13:20:05Z
          Fri Dec 25 14:20:05 -0330 2026                | 2026-12-25T17:50:05Z
          25 Dec 2026                                   | 2026-12-24T23:00:00Z
          2026/12/17 9:05:30.25                         | 2026-12-17T08:05:30.250Z
          9:00 -0800                                    | 2026-12-25T17:00:00Z
          2026-10-25 02:30 CEST                         | 2026-10-25T00:30:00Z
          2026-10-25 02:30 CET                          | 2026-10-25T01:30:00Z
          2026-10-25T02:30+01:00                        | 2026-10-25T01:30:00Z
          2026-10-25 02:30 +01:00[Europe/Berlin]        | 2026-10-25T01:30:00Z
          14:20Z                                        | 2026-12-25T14:20:00Z
          19:00Z                                        | 2026-12-24T19:00:00Z
          19:00                                         | 2026-12-25T18:00:00Z
          yesterday 14:20                               | 2026-12-24T13:20:00Z
          Today 2:20pm                                  | 2026-12-25T13:20:00Z
          @1798208405                                   | 2026-12-25T14:20:05Z
          @1798208405.25                                | 2026-12-25T14:20:05.250Z
          -10m                                          | 2026-12-25T18:20:00Z
          1w                                            | 2026-12-18T18:30:00Z
          2 weeks ago                                   | 2026-12-11T18:30:00Z
          """)
  void acceptsWhatOtherProgramsPrint(String text, Instant expected) {
    assertThat(parse(text, NOW)).isEqualTo(expected);
  }

  /**
   * Covers {@code --to-time 20261225}. The error says that a number needs a unit, and that <code>
   * &#64;SECONDS</code> means seconds since 1970. The exit code is 2.
   */
  @ParameterizedTest
  @ValueSource(strings = {"20261225", "1798208405", "1420", "10", "0", "-10", "10 ago", "14.00"})
  @Tag("bad-input:time.number")
  void aBareNumberIsNotMillisecondsAgo(String text) {
    assertThatThrownBy(() -> parse(text, NOW))
        .hasMessageStartingWith("--to-time: got '" + text + "' (a number needs a unit");
  }

  /**
   * Covers {@code --to-time 2026-02-30}. The error says that the date is invalid. The exit code is
   * 2.
   */
  @ParameterizedTest
  @ValueSource(strings = {"2026-02-30", "2026-11-31 10:00", "2026-02-29T10:00Z", "31 Nov 2026"})
  @Tag("bad-input:time.day")
  void aDayThatDoesNotExistIsNotTheLastOfItsMonth(String text) {
    assertThatThrownBy(() -> parse(text, NOW)).hasMessageContaining("Invalid date");
  }

  /**
   * Covers a local time that a daylight saving change skips or repeats. The error gives the time
   * zone, and the time with each of the two offsets. The exit code is 2.
   */
  @ParameterizedTest
  @CsvSource({
    "2026-10-25 02:30, occurs twice, 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00",
    "2026-03-29 02:30, does not exist, 2026-03-29T02:30+01:00 or 2026-03-29T02:30+02:00"
  })
  @Tag("bad-input:time.clock.change")
  void aLocalTimeInAClockChangeIsRefusedWithBothOffsets(String text, String problem, String fix) {
    assertThatThrownBy(() -> parse(text, NOW))
        .hasMessageContaining(problem + " in Europe/Berlin")
        .hasMessageEndingWith(fix);
  }

  @Test
  void aTimeOfDayThatOccurredTwiceLastNightIsRefused() {
    assertThatThrownBy(() -> parse("02:30", Instant.parse("2026-10-25T08:00:00Z")))
        .hasMessageContaining("occurs twice");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "01/02/2026",
        "25.12.2026",
        "yesterday",
        "Fri 14:20",
        "Thu Dec 25 14:20:05 UTC 2026",
        "Mon Feb 30 14:20:05 UTC 2026",
        "2026-12-25 14:20 CST",
        "2026-12-25 14:20 CEST",
        "2026-12-25 14:20 UTC+1",
        "2026-12-25 14:20 +25",
        "2026-12-25 14:20 Europe/Nowhere",
        "2026-12-25 14:20 PM",
        "2026-12-25 24:01",
        "2026-12-25 14",
        "2026-12-25-10",
        "2026-12-25 14:20 UTC+01:00",
        "2026-12-25 14:20 UTC+01",
        "Dec 25 14:20",
        "yesterday 2026-12-25 14:20",
        "+999999999-12-25",
        "",
        "@1798208405000",
        "+10m"
      })
  void refusesWhatIsAmbiguousOrContradictory(String text) {
    assertThatThrownBy(() -> parse(text, NOW))
        .isInstanceOf(MetadataException.class)
        .hasMessageStartingWith("--to-time: got '" + text + "'");
  }
}
