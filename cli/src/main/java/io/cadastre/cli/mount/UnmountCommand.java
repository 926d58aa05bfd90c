package io.cadastre.cli.mount;

import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.EachPathCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "unmount",
    aliases = "umount",
    description = {
      "Remove a mount and all metadata loaded under it. The store is not changed.",
      "Asks for confirmation at a terminal, but not in a script."
    })
public final class UnmountCommand extends EachPathCommand {
  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  /** Reads only the mount table, so that a mount whose store is down can be removed. */
  @Override
  protected void ask(MetadataClient client, NamespacePath path) {
    if (yes || !context().environment().isTyped()) {
      return;
    }
    for (MountEntry mount : client.listMounts().value().getMountsList()) {
      if (mount.getPath().equals(path.toString())) {
        Confirmation.require(
            context().environment(),
            false,
            ListingFormat.field(
                "Unmounting discards all metadata under "
                    + path
                    + ", including attributes that only Cadastre holds. "
                    + mount.getStoreUri()
                    + " is not changed. Unmount it?"));
      }
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client, NamespacePath path) {
    client.unmount(path.toString());
    if (json()) {
      output().json(Json.object().put("path", path).put("unmounted", true));
    }
    return ExitCodes.OK;
  }
}
