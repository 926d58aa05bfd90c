package io.cadastre.cli.drill;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.json.Json;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of a drill as one HTML page, without scripts or other files. */
final class DrillReport {
  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
      <style>
      :root { color-scheme: light dark; --text: #1c2128; --faint: #d8dee4; --write: #0a5fc2; --read: #b56a00; --good: #17753a; --bad: #c92a2a }
      @media (prefers-color-scheme: dark) { :root { --text: #e3e8ee; --faint: #39414b; --write: #6cb2ff; --read: #e8ac4c; --good: #3fa863; --bad: #f26d6d } }
      body { font: 15px/1.5 system-ui, sans-serif; color: var(--text); max-width: 980px; margin: 2em auto; padding: 0 1em; overflow-wrap: anywhere }
      h2 { font-size: 1.15em; margin: 1.6em 0 .4em }
      table { border-collapse: collapse; font-variant-numeric: tabular-nums }
      th, td { text-align: left; padding: .25em 1.6em .25em 0; border-bottom: 1px solid var(--faint) }
      svg { width: 100% } svg text { font-size: 12px; fill: var(--text) } svg .term { fill: #fff }
      .grid { stroke: var(--faint) } .fault { stroke: var(--text); stroke-dasharray: 4 3 }
      .write { fill: var(--write); color: var(--write) } .read { fill: var(--read); color: var(--read) }
      .leader, .passed { fill: var(--good); color: var(--good) } .outage, .failed { fill: var(--bad); color: var(--bad) }
      .follower { fill: var(--faint); color: var(--faint) }
      </style>
      """;

  private static final String LEGEND =
      """
      <p><span class="write">●</span> slowest write &ensp; <span class="read">●</span> slowest read &ensp; <span class="leader">■</span> leader
      &ensp; <span class="follower">■</span> follower &ensp; <span class="outage">■</span> serves no reads &ensp; ┆ fault, with its round</p>
      """;

  private DrillReport() {}

  static String html(DrillResult result) {
    String verdict = result.verdict().text();
    StringBuilder page = new StringBuilder(HEAD);
    page.append(element("title", "Failover drill: " + verdict));
    page.append("<h1>Failover drill: <span class=\"")
        .append(result.verdict() == Verdict.PASSED ? "passed" : "failed")
        .append("\">")
        .append(verdict)
        .append("</span></h1>\n");
    Stream.of(
            List.of(result.reason()),
            result.violations().descriptions(),
            DrillText.mountProblems(result),
            result.warnings(),
            result.remaining())
        .flatMap(List::stream)
        .distinct()
        .forEach(text -> page.append(element("p", text)));
    page.append(element("h2", "Timeline")).append(TimelineChart.of(result)).append(LEGEND);
    page.append(element("h2", "Rounds"))
        .append("<table>\n")
        .append(row("th", DrillText.ROUND_COLUMNS));
    DrillText.roundRows(result).forEach(cells -> page.append(row("td", cells)));
    page.append("</table>\n").append(element("h2", "Summary")).append("<table>\n");
    Map<String, String> facts = DrillText.figures(result);
    facts.put("Cluster", result.clusterId());
    facts.put("Directory", result.directory());
    facts.put("Started", Json.utc(result.timeline().startedMillis));
    facts.put("Duration", TimeText.elapsed(result.durationMillis()));
    facts.forEach((name, value) -> page.append(row("td", List.of(name, value))));
    return page.append("</table>\n</html>\n").toString();
  }

  private static String row(String tag, List<String> cells) {
    return cells.stream()
        .map(cell -> element(tag, cell))
        .collect(Collectors.joining("", "<tr>", "</tr>\n"));
  }

  private static String element(String tag, String text) {
    return "<" + tag + ">" + escape(text) + "</" + tag + ">";
  }

  /** For the contents of an element. No attribute holds a name. */
  static String escape(String text) {
    return ListingFormat.printable(text)
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;");
  }
}
