package io.cadastre.cli.top;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.TopQuery;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.TopJson;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "top",
    description = {
      "Show who causes load: the heaviest users, clients, operations and paths, and running work.",
      "The rates cover the last 10 to 12 seconds on all masters. On a terminal, the screen is"
          + " refreshed until you press Ctrl-C. Into a pipe, or with --json, one report is printed."
          + " `fs cancel ID` cancels running work. Needs the rights of an operator."
    })
public final class TopCommand extends ClusterCommand {
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Option(
      names = "--sort",
      paramLabel = "ORDER",
      description = "rate (calls per second; the default), time (total) or latency (mean).")
  private String sort = "rate";

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      description = "Rows in each table, at most 100. Default: 10, or what fits the terminal.")
  private Long limit;

  @Option(
      names = "--depth",
      paramLabel = "N",
      description = "Group paths by their first 1 to 5 components; 0 for whole paths. Default: 3.")
  private long depth = TopQuery.DEFAULT_DEPTH;

  @Option(names = "--master", paramLabel = "NAME", description = "Show only this master.")
  private String master = "";

  @Option(names = "--once", description = "Print one report, also on a terminal.")
  private boolean once;

  @Option(
      names = "--watch",
      description = "Keep printing reports, also into a pipe or with --json.")
  private boolean watch;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      description = "The pause between two reports. Default: 2s.")
  private String interval = "2s";

  private TopRequest request;
  private Duration pause;

  @Override
  protected void check() {
    request =
        TopRequest.newBuilder()
            .setOrder(TopQuery.order(sort, "--sort"))
            .setLimit(limit == null ? TopQuery.DEFAULT_LIMIT : TopQuery.limit(limit, "--limit"))
            .setDepth(TopQuery.depth(depth, "--depth"))
            .setMaster(master)
            .build();
    pause = DurationType.read(interval, "--interval");
    if (pause.compareTo(MIN_INTERVAL) < 0) {
      throw MetadataException.invalid(
          "--interval", "expected at least 100ms, got '" + interval + "'");
    }
    if (once && watch) {
      throw MetadataException.invalid("--once", "cannot be combined with --watch");
    }
  }

  @Override
  protected Optional<Duration> defaultTimeout() {
    return Optional.of(TIMEOUT);
  }

  @Override
  protected ExitCodes run(MetadataClient client) throws InterruptedException {
    boolean fullScreen = output().isTerminal() && !json() && !once;
    print(client.admin().top(request), fullScreen);
    while (fullScreen || watch) {
      output().flush();
      Thread.sleep(pause.toMillis());
      refresh(client, fullScreen);
    }
    return ExitCodes.OK;
  }

  /** Outlasts a restart of the masters. */
  private void refresh(MetadataClient client, boolean fullScreen) {
    try {
      TopReport report = client.admin().top(request);
      if (!fullScreen && !json()) {
        output().line("");
      }
      print(report, fullScreen);
    } catch (MetadataException e) {
      if (!e.code().retryable()) {
        throw e;
      }
      String text = ListingFormat.printable("No report; retrying: " + e.getMessage());
      if (fullScreen) {
        output().screen(List.of(text));
      } else {
        output().note(text);
      }
    }
  }

  private void print(TopReport report, boolean fullScreen) {
    if (json()) {
      output().json(TopJson.of(report));
    } else if (!fullScreen) {
      new TopText(report).lines(request.getLimit()).forEach(output()::line);
    } else {
      // The cursor needs the last line.
      int height = TerminalHeight.of(context().environment()) - 1;
      TopText text = new TopText(report);
      List<String> lines = limit == null ? text.fitting(height) : text.lines(request.getLimit());
      output().screen(lines.subList(0, Math.min(height, lines.size())));
    }
  }
}
