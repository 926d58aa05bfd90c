package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.UpgradeStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "finalize-upgrade",
    description = {
      "Raise the format level now, after confirmation.",
      "This starts the features and fixes that need the new level. Afterwards, the cluster cannot"
          + " return to an older release. Without this command, the leader raises the level when"
          + " every master has run the new release for a day."
    })
final class QuorumFinalizeUpgradeCommand extends ClusterCommand {
  @Option(
      names = "--dry-run",
      description = "Show to which release the cluster can return, and change nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run(MetadataClient client) {
    UpgradeStatus status = status(client);
    boolean raises = UpgradeText.isPending(status) && !dryRun;
    if (raises) {
      Confirmation.require(
          context().environment(),
          yes,
          "Raise the format level to "
              + status.getSupportedLevel()
              + ", and give up the return to release "
              + status.getOldestRelease()
              + "?");
      client.admin().finalizeUpgrade();
      status = status(client);
    }
    if (json()) {
      output().json(UpgradeText.json(status).put("raised", raises));
    } else if (UpgradeText.isPending(status)) {
      UpgradeText.lines(status).forEach(output()::line);
    } else {
      output()
          .line(
              "The cluster has format level "
                  + status.getLevel()
                  + ", and cannot return to a release before "
                  + status.getOldestRelease()
                  + ".");
    }
    return ExitCodes.OK;
  }

  private static UpgradeStatus status(MetadataClient client) {
    return client.admin().askedQuorum().getUpgrade();
  }
}
