package io.cadastre.cli.sync;

import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.LoadOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.LoadEstimate;
import io.cadastre.core.json.LoadJson;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** How `load-metadata` shows progress, differences, failures and the end. */
public final class LoadMetadataText {
  private final Output output;
  private final boolean json;
  private final LoadOptions options;
  private final boolean everywhere;

  /**
   * @param everywhere whether progress is shown although standard error is no terminal
   */
  LoadMetadataText(Output output, boolean json, LoadOptions options, boolean everywhere) {
    this.everywhere = everywhere;
    this.output = output;
    this.json = json;
    this.options = options;
  }

  /** For each message from the master, the last one too. */
  public void progress(LoadMetadataProgress progress) {
    for (String difference : progress.getDifferencesList()) {
      if (json) {
        output.json(Json.object().put("difference", difference));
      } else {
        output.line(output.name(difference));
      }
    }
    if (progress.getDifferencesCount() > 0) {
      output.clearProgress();
      output.flush();
    }
    if (progress.getFinished()) {
      output.clearProgress();
    } else if (everywhere) {
      output.progressAnywhere(progressLine(progress));
    } else {
      output.progress(terminalLine(progress));
    }
  }

  static String progressLine(LoadMetadataProgress progress) {
    return done(progress) + requested(progress) + ahead(progress) + retrying(progress);
  }

  /** For a terminal, which may be too narrow for the end. */
  static String terminalLine(LoadMetadataProgress progress) {
    return done(progress) + ahead(progress) + retrying(progress) + requested(progress);
  }

  private static String done(LoadMetadataProgress progress) {
    return LoadEstimate.of(progress).map(estimate -> estimate.percent() + "%: ").orElse("")
        + SizeText.count(progress.getDirectories())
        + (progress.getExpectedDirectories() > progress.getDirectories()
            ? " of " + SizeText.count(progress.getExpectedDirectories())
            : "")
        + " directories, "
        + SizeText.count(progress.getFiles())
        + " files, "
        + SizeText.count(filesPerSecond(progress))
        + " files/s";
  }

  private static String requested(LoadMetadataProgress progress) {
    return ", "
        + SizeText.count(progress.getStoreListings() + progress.getStoreLookups())
        + " store requests, "
        + SizeText.count(progress.getQueuedDirectories())
        + " directories waiting";
  }

  private static String ahead(LoadMetadataProgress progress) {
    return (progress.getFailed() == 0
            ? ""
            : ", " + SizeText.count(progress.getFailed()) + " failed")
        + remaining(progress);
  }

  private static String remaining(LoadMetadataProgress progress) {
    return LoadEstimate.of(progress)
        .flatMap(LoadEstimate::remainingMillis)
        .map(millis -> ", about " + TimeText.elapsed(millis) + " left")
        .orElse("");
  }

  private static String retrying(LoadMetadataProgress progress) {
    return progress.getRetryReason().isEmpty()
        ? ""
        : ", retrying: " + ListingFormat.printable(progress.getRetryReason());
  }

  private static long filesPerSecond(LoadMetadataProgress progress) {
    long millis = Math.max(1, progress.getElapsedMillis());
    return Math.round(progress.getFiles() * 1_000.0 / millis);
  }

  void summary(String path, LoadMetadataProgress end) {
    if (json) {
      output.json(json(path, end));
      return;
    }
    failures(output, end);
    output.line(
        (options.dryRun() ? "Compared " : "Loaded ")
            + output.name(path)
            + ": "
            + SizeText.count(end.getDirectories())
            + " directories, "
            + SizeText.count(end.getFiles())
            + " files in "
            + TimeText.elapsed(end.getElapsedMillis())
            + " ("
            + SizeText.count(filesPerSecond(end))
            + " files/s)");
    output.line("  " + changes(end, options.dryRun()));
    output.line("  " + requests(end));
  }

  /** What was done, or would be, in one line. */
  static String changes(LoadMetadataProgress end, boolean dryRun) {
    String ending = dryRun ? " " : "d ";
    return (dryRun ? "would create" : "create")
        + ending
        + SizeText.count(end.getCreated())
        + ", update"
        + ending
        + SizeText.count(end.getUpdated())
        + ", replace"
        + ending
        + SizeText.count(end.getReplaced())
        + ", delete"
        + ending
        + SizeText.count(end.getDeleted())
        + ", unchanged "
        + SizeText.count(end.getUnchanged())
        + ", skipped "
        + SizeText.count(end.getSkipped())
        + ", failed "
        + SizeText.count(end.getFailed());
  }

  static String requests(LoadMetadataProgress end) {
    return "store: "
        + SizeText.count(end.getStoreListings())
        + " listings, "
        + SizeText.count(end.getStoreLookups())
        + " lookups"
        + sent(end);
  }

  /** What an object store's operator bills. */
  private static String sent(LoadMetadataProgress end) {
    if (end.getRequestsCount() == 0) {
      return "";
    }
    String kinds =
        new TreeMap<>(end.getRequestsMap())
            .entrySet().stream()
                .map(kind -> kind.getKey() + " " + SizeText.count(kind.getValue()))
                .collect(
                    Collectors.joining(
                        ", ", "; requests to the mount's store during the load: ", ""));
    return end.getPriceDollars() == 0
        ? kinds
        : kinds + String.format(Locale.ROOT, ", about $%.4f", end.getPriceDollars());
  }

  /** Names the failures that the master named, and says how many more there are. */
  public static void failures(Output output, LoadMetadataProgress end) {
    for (SyncFailure failure : end.getFailuresList()) {
      output.note(
          "Failed: "
              + ListingFormat.field(failure.getPath())
              + ": "
              + ListingFormat.printable(failure.getMessage())
              + " ("
              + ListingFormat.printable(failure.getCode())
              + ")");
    }
    if (end.getFailed() > end.getFailuresCount()) {
      output.note(
          "and " + SizeText.count(end.getFailed() - end.getFailuresCount()) + " more failures.");
    }
  }

  private Json json(String path, LoadMetadataProgress end) {
    return LoadJson.counts(Json.object().put("path", path).put("force", options.force()), end)
        .putAll("failures", end.getFailuresList(), LoadJson::of);
  }
}
