package io.cadastre.cli.feed;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.SizeText;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FeedInfo;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.json.FeedJson;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = "List the feeds, and how their mounts learn of outside changes.")
final class FeedListCommand extends ClusterCommand {
  @Override
  protected ExitCodes run(MetadataClient client) {
    List<FeedInfo> feeds = client.feeds().list().value().getFeedsList();
    if (json()) {
      feeds.forEach(feed -> output().json(FeedJson.of(feed)));
      return ExitCodes.OK;
    }
    Table table =
        new Table("PATH", "CHANGES", "SIZE", "SINCE", "MAX AGE", "MAX SIZE", "OUTSIDE CHANGES");
    for (FeedInfo feed : feeds) {
      table.row(
          feed.getPath(),
          SizeText.count(feed.getChanges()),
          SizeText.human(feed.getBytes()),
          TimeText.minute(feed.getRetainedSinceMillis(), ZoneId.systemDefault()),
          DurationType.text(feed.getMaxAgeMillis()),
          SizeText.human(feed.getMaxBytes()),
          feed.getMountsList().stream()
              .map(mount -> mount.getPath() + ": " + sources(mount))
              .collect(Collectors.joining("; ")));
    }
    table.lines().forEach(output()::line);
    return ExitCodes.OK;
  }

  static String sources(FeedInfo.Mount mount) {
    return mount.getSourcesCount() == 0
        ? "manual syncs only"
        : String.join(" and ", mount.getSourcesList());
  }
}
