package io.cadastre.cli.drill;

import static io.cadastre.cli.drill.DrillReport.escape;

import io.cadastre.cli.drill.Timeline.Call;
import io.cadastre.cli.format.TimeText;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/**
 * Draws a drill as SVG: the latency of calls on a logarithmic axis, and below it one lane for each
 * master.
 */
final class TimelineChart {
  private static final int WIDTH = 960;
  private static final int LEFT = 110;
  private static final int PLOT_WIDTH = 830;
  private static final int TOP = 26;
  private static final int PLOT_HEIGHT = 220;
  private static final int LANES_TOP = TOP + PLOT_HEIGHT + 16;
  private static final int LANE_HEIGHT = 28;
  private static final int BAR_HEIGHT = 20;
  private static final int MAX_NAME_LENGTH = 14;

  /** The axis starts at 100 microseconds. */
  private static final int LOWEST_DECADE = 2;

  /** A longer drill merges the calls of neighboring points. */
  private static final int MAX_POINTS = 400;

  private static final int MIN_POINT_MILLIS = 100;

  private final DrillResult result;
  private final Timeline timeline;
  private final long duration;
  private final int highestDecade;
  private final int bottom;
  private final StringBuilder svg = new StringBuilder();

  private TimelineChart(DrillResult result) {
    this.result = result;
    this.timeline = result.timeline();
    this.duration = Math.max(1, result.durationMillis());
    long slowest =
        Math.max(
            timeline.slowestMicros(Call.WRITE, 0, Long.MAX_VALUE),
            timeline.slowestMicros(Call.READ, 0, Long.MAX_VALUE));
    this.highestDecade = (int) Math.ceil(Math.log10(Math.max(1_000_000, slowest)));
    this.bottom = LANES_TOP + result.masters().size() * LANE_HEIGHT;
  }

  static String of(DrillResult result) {
    TimelineChart chart = new TimelineChart(result);
    chart.add(
        "<svg viewBox='0 0 %d %d' role='img' aria-label='Latency, leaders and faults over time'>",
        WIDTH, chart.bottom + 24);
    chart.axes();
    chart.latency(Call.READ, "read");
    chart.latency(Call.WRITE, "write");
    result.masters().forEach(chart::lane);
    chart.faults();
    return chart.svg.append("</svg>").toString();
  }

  private void axes() {
    for (int decade = LOWEST_DECADE; decade <= highestDecade; decade++) {
      double micros = Math.pow(10, decade);
      add("<path class='grid' d='M%d %.1fh%d'/>", LEFT, y(micros), PLOT_WIDTH);
      String label =
          micros < 1_000
              ? "0.1 ms"
              : micros < 1e6 ? (long) (micros / 1e3) + " ms" : (long) (micros / 1e6) + " s";
      add("<text x='%d' y='%.1f' text-anchor='end'>%s</text>", LEFT - 8, y(micros) + 4, label);
    }
    long step =
        LongStream.of(1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800)
            .filter(seconds -> duration / 1_000 / seconds < 12)
            .findFirst()
            .orElse(3_600);
    for (long seconds = 0; seconds * 1_000 <= duration; seconds += step) {
      add(
          "<text x='%.1f' y='%d' text-anchor='middle'>%s</text>",
          x(seconds * 1_000), bottom + 14, step < 60 ? seconds + " s" : seconds / 60 + " min");
    }
  }

  /**
   * One dot for the slowest call that has ended in each period. A pause shows as a gap before a
   * high dot.
   */
  private void latency(Call call, String style) {
    long step = Math.max(MIN_POINT_MILLIS, duration / MAX_POINTS);
    for (long from = 0; from < duration; from += step) {
      long micros = timeline.slowestMicros(call, from, from + step);
      if (micros > 0) {
        add(
            "<circle class='%s' cx='%.1f' cy='%.1f' r='%s'><title>%s: %.1f ms</title></circle>",
            style,
            x(from + step / 2),
            y(micros),
            micros > 200_000 ? "4" : "2",
            style,
            micros / 1_000.0);
      }
    }
  }

  private void lane(String master) {
    int top = LANES_TOP + result.masters().indexOf(master) * LANE_HEIGHT;
    String name =
        master.length() > MAX_NAME_LENGTH
            ? "…" + master.substring(master.length() - MAX_NAME_LENGTH + 1)
            : master;
    add("<text x='%d' y='%d' text-anchor='end'>%s</text>", LEFT - 8, top + 14, escape(name));
    bar("follower", top, 0, duration, master);
    List<Timeline.Term> terms = timeline.terms();
    for (int i = 0; i < terms.size(); i++) {
      Timeline.Term term = terms.get(i);
      long to = i + 1 < terms.size() ? terms.get(i + 1).fromMillis() : duration;
      if (term.leader().equals(master)) {
        bar(
            "leader",
            top,
            term.fromMillis(),
            to,
            master + " is the leader of term " + term.number());
        if (x(to) - x(term.fromMillis()) > 60) {
          add(
              "<text class='term' x='%.1f' y='%d'>term %d</text>",
              x(term.fromMillis()) + 5, top + 14, term.number());
        }
      }
    }
    timeline.outages().stream()
        .filter(outage -> outage.master().equals(master))
        .forEach(outage ->
            bar(
                "outage",
                top,
                outage.fromMillis(),
                outage.toMillis(),
                master
                    + " served no reads for "
                    + TimeText.elapsed(outage.toMillis() - outage.fromMillis())));
  }

  private void bar(String style, int top, long fromMillis, long toMillis, String title) {
    add(
        "<rect class='%s' x='%.1f' y='%d' width='%.1f' height='%d'><title>%s</title></rect>",
        style,
        x(fromMillis),
        top,
        Math.max(1, x(toMillis) - x(fromMillis)),
        BAR_HEIGHT,
        escape(title));
  }

  private void faults() {
    for (int i = 0; i < result.rounds().size(); i++) {
      Round round = result.rounds().get(i);
      add("<path class='fault' d='M%.1f %dV%d'/>", x(round.atMillis()), TOP - 8, bottom - 4);
      add(
          "<text x='%.1f' y='%d' text-anchor='middle'>%d<title>%s</title></text>",
          x(round.atMillis()), TOP - 12, i + 1, escape(round.fault()));
    }
  }

  private double x(long millis) {
    return LEFT + (double) Math.min(millis, duration) * PLOT_WIDTH / duration;
  }

  private double y(double micros) {
    return TOP
        + (highestDecade - Math.max(LOWEST_DECADE, Math.log10(micros)))
            * PLOT_HEIGHT
            / (highestDecade - LOWEST_DECADE);
  }

  private void add(String format, Object... arguments) {
    svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}
