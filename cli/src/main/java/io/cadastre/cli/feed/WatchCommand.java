package io.cadastre.cli.feed;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadMixin;
import io.cadastre.cli.base.SkippedEntries;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Answer;
import io.cadastre.client.Feeds;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.json.FeedJson;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.Backoff;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    description = {
      "Print the changes below a directory, in order, until interrupted.",
      "The directory must be in a feed; see `fs feed create`. Each line has the time, the"
          + " change, the type, the size, the path and a rename's old path, separated by tabs."
          + " --json adds the store URI and the position."
    })
public final class WatchCommand extends ClusterCommand {
  private static final Duration WAIT = Duration.ofSeconds(20);
  private static final Backoff BACKOFF = Backoff.ofMillis(1_000, 30_000);

  @Parameters(paramLabel = "PATH", description = "Absolute path of a directory.")
  private NamespacePath path;

  @Option(
      names = "--from",
      paramLabel = "POSITION",
      description =
          "Start after this position, or with `oldest` at the oldest retained change. Default: now.")
  private String from;

  @Option(
      names = "--existing",
      description = "Start with the existing entries, with no gap or overlap with the changes.")
  private boolean existing;

  @Option(
      names = "--position-file",
      paramLabel = "FILE",
      description =
          "Save the position in this file, and resume from it. --from and --existing"
              + " then apply only to the first run.")
  private Path positionFile;

  @Option(
      names = "--once",
      description = "Exit after the changes so far, instead of waiting for more.")
  private boolean once;

  @Option(
      names = "--allow-skipped",
      description =
          "Only warn of store entries that the namespace cannot hold, instead of failing.")
  private boolean allowSkipped;

  @Mixin private ReadMixin read;

  private String staleReason = "";

  /** Receives each new position once its changes are written. */
  private interface Checkpoint {
    void save(String position) throws IOException;
  }

  @Override
  protected void check() {
    if (existing && from != null) {
      throw CliFailure.usage("Use either --existing or --from");
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client) throws InterruptedException {
    Feeds feeds = client.withReadOptions(read.options(address().configuration())).feeds();
    Optional<String> start = Optional.ofNullable(existing ? FeedStart.EXISTING : from);
    try {
      if (positionFile == null) {
        String end = watch(feeds, start.orElse(FeedStart.NOW), position -> {});
        output()
            .note(
                json()
                    ? Json.object().put("position", end).toString()
                    : "Continue with --from " + end);
      } else {
        try (PositionFile file = new PositionFile(positionFile, output())) {
          watch(feeds, file.resume(start), file::write);
        }
      }
      return ExitCodes.OK;
    } catch (IOException e) {
      throw CliFailure.ofFile("Cannot use the position file " + positionFile, e);
    } catch (MetadataException e) {
      throw withRemedy(e);
    }
  }

  private MetadataException withRemedy(MetadataException error) {
    if (error.code() == ErrorCode.POSITION_EXPIRED) {
      return new MetadataException(
          error.code(),
          error.getMessage()
              + (positionFile == null ? " (" : " (delete " + positionFile + ", and pass ")
              + "--existing)");
    }
    return positionFile != null && error.code() == ErrorCode.INVALID_ARGUMENT
        ? error.with("position file", positionFile)
        : error;
  }

  /** Returns the last position. */
  private String watch(Feeds feeds, String start, Checkpoint checkpoint)
      throws IOException, InterruptedException {
    String position = start;
    Answer<FeedPage> answer = feeds.read(path.toString(), start, 0, Duration.ZERO);
    while (true) {
      FeedPage page = answer.value();
      if (!allowSkipped) {
        SkippedEntries.refuse(answer.served(), "The changes");
      }
      warnIfStale(answer.served().staleReason());
      page.getChangesList().forEach(this::print);
      output().flush();
      if (!page.getPosition().equals(position)) {
        position = page.getPosition();
        checkpoint.save(position);
      }
      if (once && !page.getMore()) {
        return position;
      }
      answer =
          once ? feeds.read(path.toString(), position, 0, Duration.ZERO) : await(feeds, position);
    }
  }

  /** Outlasts an outage of the cluster or of a store. */
  private Answer<FeedPage> await(Feeds feeds, String position) throws InterruptedException {
    for (int failures = 0; ; failures++) {
      try {
        return feeds.read(path.toString(), position, 0, WAIT);
      } catch (MetadataException e) {
        if (!e.code().retryable() || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        output()
            .warnEachTime("retrying after an error: " + ListingFormat.printable(e.getMessage()));
        Thread.sleep(BACKOFF.millis(failures));
      }
    }
  }

  private void warnIfStale(String reason) {
    if (staleReason.isEmpty() && !reason.isEmpty()) {
      output().warnEachTime("changes may be late or missing: " + ListingFormat.printable(reason));
    }
    staleReason = reason;
  }

  private void print(FeedChange change) {
    if (json()) {
      output().json(FeedJson.of(change));
      return;
    }
    InodeBody inode = change.getInode();
    String line =
        String.join(
            "\t",
            Json.utc(change.getTimeMillis()),
            FeedJson.kind(change),
            inode.getIncomplete() ? "incomplete" : inode.getKind().name().toLowerCase(Locale.ROOT),
            Long.toString(inode.getSize()),
            field(change.getPath()));
    output().line(change.getOldPath().isEmpty() ? line : line + "\t" + field(change.getOldPath()));
  }

  /** A tab or a line break in a name could pass for another field, or for another change. */
  private String field(String path) {
    String shown = ListingFormat.field(path);
    if (!shown.equals(path)) {
      output().warn("? replaces the control characters in a name; --json prints exact names");
    }
    return shown;
  }
}
