package io.cadastre.cli.sync;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "sync-cancel",
    description = {
      "Cancel a background load or a subtree restore. Its changes so far are kept; its pending deletions"
          + " are not applied.",
      "You can cancel your own loads; a superuser can cancel any. A finished load is"
          + " not affected."
    })
public final class SyncCancelCommand extends ClusterCommand {
  @Parameters(paramLabel = "ID", description = "Load id, as printed by load-metadata --async.")
  private long id;

  @Override
  protected ExitCodes run(MetadataClient client) {
    boolean stopped = client.cancelTask(id).value().getChanged();
    if (json()) {
      output().json(Json.object().put("taskId", id).put("changed", stopped));
    } else if (!stopped) {
      output().note("Load " + id + " has already finished, or is already being canceled.");
    }
    return ExitCodes.OK;
  }
}
