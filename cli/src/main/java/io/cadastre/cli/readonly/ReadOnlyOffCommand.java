package io.cadastre.cli.readonly;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import picocli.CommandLine.Command;

@Command(
    name = "off",
    description = "Accept changes again, and resume the paused ones. Needs a superuser.")
final class ReadOnlyOffCommand extends ClusterCommand {
  @Override
  protected ExitCodes run(MetadataClient client) {
    new StatusPrinter(context()).print(client.readOnly().turnOff());
    return ExitCodes.OK;
  }
}
