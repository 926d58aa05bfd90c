package io.cadastre.cli.mount;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.ReadingOptions;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.MountStateText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.MountJson;
import io.cadastre.core.path.NamespacePath;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "mounts",
    description = {
      "Show whether each mount is exact or caches, its size, and the requests that it has saved and sent."
          + " The details say how often its comparisons have found an outside change.",
      "Prints the details on a terminal, and otherwise one line for each mount."
    })
public final class MountsCommand extends ClusterCommand {
  @Mixin private ReadingOptions reading;

  @Option(
      names = {"-l", "--long"},
      description = "Print the details and the S3 gateways, also if the output is not a terminal.")
  private boolean details;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "Show only the mount that contains this path, and those below it.")
  private NamespacePath path = NamespacePath.ROOT;

  /** Operators choose the sync intervals of their mounts before an upgrade. */
  @Override
  protected boolean needsUpgradedCluster() {
    return false;
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    MountTable table = client.listMountStates().value();
    boolean lengthy = !json() && (details || output().isTerminal());
    long now = System.currentTimeMillis();
    boolean allCounted = table.getMissingMastersCount() == 0;
    for (MountEntry mount : selected(table)) {
      if (json()) {
        output().json(MountJson.of(mount));
      } else if (!mount.hasState()) {
        print(MountText.line(mount));
      } else if (lengthy) {
        print(MountText.line(mount));
        MountStateText.details(mount, allCounted, now)
            .forEach(line -> print(ListingFormat.printable(line)));
      } else {
        print(
            MountText.line(mount)
                + " ["
                + MountStateText.summary(mount.getState(), allCounted)
                + "]");
      }
    }
    if (lengthy) {
      table
          .getGatewaysList()
          .forEach(gateway -> print(ListingFormat.printable(MountStateText.gateway(gateway, now))));
    }
    output().flush();
    MountStateText.gap(table).ifPresent(output()::warn);
    return ExitCodes.OK;
  }

  private List<MountEntry> selected(MountTable table) {
    int innermost =
        table.getMountsList().stream()
            .map(MountsCommand::pathOf)
            .filter(mount -> mount.isPrefixOf(path))
            .mapToInt(NamespacePath::depth)
            .max()
            .orElse(path.depth());
    NamespacePath top = path.ancestor(innermost);
    List<MountEntry> selected =
        table.getMountsList().stream()
            .filter(mount -> pathOf(mount).equals(top) || path.isPrefixOf(pathOf(mount)))
            .toList();
    if (selected.isEmpty() && !path.isRoot()) {
      throw new MetadataException(
          ErrorCode.NOT_A_MOUNT, "No mount contains this path or is below it: " + path);
    }
    return selected;
  }

  private static NamespacePath pathOf(MountEntry mount) {
    return NamespacePath.of(mount.getPath());
  }

  private void print(String line) {
    output().line(output().name(line));
  }
}
