package io.cadastre.cli.fs;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "cancel",
    description = {
      "Cancel a rename or recursive delete that is running in a store.",
      "A rename that is still copying is undone. A delete stops, and what it has deleted stays"
          + " deleted. You can cancel your own changes; a superuser can cancel any. `fs tasks` shows"
          + " when the change has ended. To cancel a load, use sync-cancel."
    })
final class CancelCommand extends ClusterCommand {

  @Parameters(
      paramLabel = "PATH",
      description = "The path that is being deleted, or the rename's source or destination.")
  private NamespacePath path;

  @Override
  protected ExitCodes run(MetadataClient client) {
    Done done = client.cancelChange(path.toString()).value();
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("path", path)
                  .put("changed", done.getChanged())
                  .putIfPresent("notice", done.getNotice()));
    } else if (!done.getNotice().isEmpty()) {
      output().note(done.getNotice());
    } else if (!done.getChanged()) {
      output().note("The change is already being canceled.");
    }
    return ExitCodes.OK;
  }
}
