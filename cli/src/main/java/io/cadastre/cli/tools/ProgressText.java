package io.cadastre.cli.tools;

import io.cadastre.cli.format.SizeText;
import io.cadastre.journal.backup.Progress;
import java.util.function.Consumer;

/** How far long work is, in words, with its rate and the time that is left. Thread-safe. */
final class ProgressText implements Progress {
  private static final long PERIOD_NANOS = 200_000_000L;

  private final Consumer<String> line;
  private String current = "";
  private long beganNanos;
  private long toldNanos;

  ProgressText(Consumer<String> line) {
    this.line = line;
  }

  @Override
  public void at(String what, long done, long all) {
    at(what, done, all, "rows");
  }

  @Override
  public synchronized void at(String what, long done, long all, String unit) {
    long now = System.nanoTime();
    if (!what.equals(current)) {
      current = what;
      beganNanos = now;
      toldNanos = now;
      return;
    }
    if (now - toldNanos < PERIOD_NANOS || done == 0) {
      return;
    }
    toldNanos = now;
    double seconds = (now - beganNanos) / 1e9;
    double rate = done / seconds;
    String text = what + ": " + SizeText.count(done) + " " + unit;
    if (all > done) {
      text += " of about " + SizeText.count(all);
    }
    text += ", " + SizeText.count((long) rate) + " per second";
    if (all > done) {
      text += ", about " + SizeText.count((long) Math.ceil((all - done) / rate)) + " s left";
    }
    line.accept(text);
  }
}
