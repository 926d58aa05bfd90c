package io.cadastre.cli.readonly;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = "Show whether the cluster is read-only, who changed that last, when and why.")
final class ReadOnlyStatusCommand extends ClusterCommand {
  @Override
  protected ExitCodes run(MetadataClient client) {
    new StatusPrinter(context()).print(client.readOnly().status());
    return ExitCodes.OK;
  }
}
