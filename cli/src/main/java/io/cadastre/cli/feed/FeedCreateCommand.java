package io.cadastre.cli.feed;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.SizeText;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FeedInfo;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.json.FeedJson;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    description = {
      "Record the changes below a directory, or change the retention of its feed.",
      "Needs a superuser. Load a large mount first, or each loaded file becomes a change."
    })
final class FeedCreateCommand extends ClusterCommand {
  @Parameters(paramLabel = "PATH", description = "Absolute path of a directory.")
  private NamespacePath path;

  @Option(
      names = "--max-age",
      paramLabel = "DURATION",
      description = "How long to retain a change. Default for a new feed: 7d.")
  private String maxAge;

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      description = "Uncompressed size of the retained changes. Default for a new feed: 1GB.")
  private String maxSize;

  private FeedOptions options = FeedOptions.DEFAULT;

  @Override
  protected void check() {
    if (maxAge != null) {
      options = options.withMaxAge(DurationType.readRetention(maxAge, "--max-age"));
    }
    if (maxSize != null) {
      options = options.withMaxBytes(SizeText.parse(maxSize, "--max-size"));
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    String notice = client.feeds().create(path.toString(), options).value().getNotice();
    client.feeds().list().value().getFeedsList().stream()
        .filter(feed -> feed.getPath().equals(path.toString()))
        .forEach(this::print);
    output().flush();
    if (!notice.isEmpty()) {
      output().warn(ListingFormat.printable(notice));
    }
    return ExitCodes.OK;
  }

  private void print(FeedInfo feed) {
    if (json()) {
      output().json(FeedJson.of(feed));
      return;
    }
    output()
        .line(
            "The feed of "
                + output().name(feed.getPath())
                + " retains changes for "
                + DurationType.text(feed.getMaxAgeMillis())
                + ", up to "
                + SizeText.human(feed.getMaxBytes())
                + "B.");
    for (FeedInfo.Mount mount : feed.getMountsList()) {
      if (mount.getSourcesCount() > 0) {
        output()
            .line(
                output().name(mount.getPath())
                    + " learns of outside changes from "
                    + FeedListCommand.sources(mount)
                    + ".");
      }
    }
  }
}
