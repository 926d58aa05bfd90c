package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.MountStateText;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.mount.UpgradedMounts;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.MountState;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.MountJson;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;

@Command(
    name = "check-upgrade",
    description = {
      "Name the mounts that an upgrade to this release makes exact, or syncs by other settings, and the masters' settings that it refuses.",
      "Run it from the new installation, before the masters restart. It changes nothing, and exits"
          + " with 1 if it has named one."
    })
final class QuorumCheckUpgradeCommand extends ClusterCommand {
  private static final Pattern CACHES_BY_DEFAULT = Pattern.compile("0\\.[0-5]\\..*");

  @Override
  protected ExitCodes run(MetadataClient client) {
    boolean upgrades = false;
    List<String> refused = new ArrayList<>();
    for (var member : client.admin().askedQuorum().getMembersList()) {
      if (CACHES_BY_DEFAULT.matcher(member.getVersion()).matches()) {
        upgrades = true;
        RefusedSettings.of(client.admin().diagnostics().settings(member.getClientAddress()))
            .forEach(problem -> refused.add(member.getNode() + " would not start: " + problem));
      }
    }
    refused.forEach(output()::note);
    List<UpgradedMounts.Change> changes = upgrades ? UpgradedMounts.of(client) : List.of();
    if (json()) {
      changes.forEach(change ->
          output()
              .json(
                  Json.object()
                      .put("becomesExact", change.exact())
                      .put("reason", change.reason())
                      .put("mount", MountJson.of(change.mount()))));
    } else if (changes.isEmpty()) {
      output().line("This release changes the freshness of no mount.");
    } else {
      print(changes);
    }
    return changes.isEmpty() && refused.isEmpty() ? ExitCodes.OK : ExitCodes.NO;
  }

  private void print(List<UpgradedMounts.Change> changes) {
    Table table = new Table("MOUNT", "BECOMES", "REASON", "RECENT READS");
    for (UpgradedMounts.Change change : changes) {
      MountState state = change.mount().getState();
      table.row(
          output().name(change.mount().getPath()),
          change.exact() ? "exact" : "cached",
          output().name(change.reason()),
          state.hasBalance()
              ? MountStateText.served(state.getBalance(), System.currentTimeMillis())
              : "unknown");
    }
    output()
        .line(
            "The upgrade changes how these mounts sync. On an exact mount, each read sends a request to the store.");
    table.lines().forEach(output()::line);
    output()
        .line(
            "Choose a sync interval for each: 0 is exact, a duration such as 1m caches, and -1 never expires.");
    output().line("  " + MountStateText.setInterval("MOUNT", "INTERVAL"));
    output()
        .line("With -1, a mount is still exact while its store events are unproven or failing.");
  }
}
