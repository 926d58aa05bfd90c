package io.cadastre.core.time;

import java.time.Duration;

/** The difference between two clocks, in words. */
public final class ClockOffset {
  private ClockOffset() {}

  /** Such as "2 h 5 min ahead of" or "90 s behind"; the name of the other clock follows. */
  public static String text(long aheadMillis) {
    return amount(Duration.ofMillis(aheadMillis).abs())
        + (aheadMillis < 0 ? " behind" : " ahead of");
  }

  private static String amount(Duration exact) {
    long seconds = exact.plusMillis(500).toSeconds();
    if (seconds < 120) {
      return seconds + " s";
    }
    Duration rounded = Duration.ofMinutes((seconds + 30) / 60);
    if (rounded.toDays() > 0) {
      return rounded.toDays() + " d " + rounded.toHoursPart() + " h";
    }
    return (rounded.toHours() > 0 ? rounded.toHours() + " h " : "")
        + rounded.toMinutesPart()
        + " min";
  }
}
