package io.cadastre.cli.feed;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    description = {
      "Remove a feed. Its readers must list again. No file is changed.",
      "Asks for confirmation at a terminal, but not in a script."
    })
final class FeedRemoveCommand extends ClusterCommand {
  @Parameters(paramLabel = "PATH", description = "The feed's directory.")
  private NamespacePath path;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run(MetadataClient client) {
    Confirmation.require(
        context().environment(),
        yes || !context().environment().isTyped(),
        ListingFormat.field("All positions in the feed of " + path + " will expire. Remove it?"));
    client.feeds().remove(path.toString());
    if (json()) {
      output().json(Json.object().put("path", path).put("removed", true));
    }
    return ExitCodes.OK;
  }
}
