package io.cadastre.cli.readonly;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "on",
    description = {
      "Refuse all changes by clients. Needs a superuser.",
      "Waits for the changes in progress; after exit code 0, no change commits. Large renames and"
          + " deletes pause. Exit code 7: the switch is on, but changes were still in progress at"
          + " --timeout."
    })
final class ReadOnlyOnCommand extends ClusterCommand {
  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Shown to everyone whose change is refused; at most 200 characters.")
  private String reason = "";

  @Override
  protected ExitCodes run(MetadataClient client) {
    StatusPrinter printer = new StatusPrinter(context());
    printer.print(client.readOnly().turnOn(reason, printer::waiting));
    return ExitCodes.OK;
  }
}
