package io.cadastre.cli.mount;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.feed.WebhookText;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.config.BareNumbers;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.path.NamespacePath;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "update-mount",
    description = "Change a mount. Settings that you do not pass are kept.")
public final class UpdateMountCommand extends ClusterCommand {
  private static final String QUEUE = "s3.events.queue";

  @ArgGroup private MountAccess access;

  @Mixin private SyncIntervalOption interval;

  @Option(
      names = "--option",
      paramLabel = "NAME=VALUE",
      description = "Set or replace a store option; may be repeated.")
  private Map<String, String> options = Map.of();

  @Option(
      names = "--remove-option",
      paramLabel = "NAME",
      description = "Remove an option; may be repeated.")
  private List<String> removed = List.of();

  @Option(
      names = "--accept-root",
      description =
          "Accept the store's current root as the mounted one, for example after the data"
              + " has moved to another disk or name. Loaded metadata is kept.")
  private boolean acceptRoot;

  @Option(
      names = "--activate",
      description =
          "Activate a mount that was restored from a backup. An inactive mount sends no"
              + " requests to its store. The mount stays read-only without --writable. The"
              + " event queue or webhook of the original cluster is dropped, unless --option sets one.")
  private boolean activate;

  @Option(names = "--all", description = "With --activate, activate all inactive mounts.")
  private boolean all;

  @Parameters(
      arity = "0..1",
      paramLabel = "PATH",
      description = "Absolute path of the mount point.")
  private NamespacePath path;

  @Override
  protected void check() {
    BareNumbers.checkStoreOptions(options);
    interval.check(output());
    if (all
        && (path != null || !activate || acceptRoot || !options.isEmpty() || interval.isGiven())) {
      throw CliFailure.usage(
          "--all replaces PATH, and can be combined only with --activate and --writable");
    }
    if (path == null && !all) {
      throw CliFailure.usage("Missing PATH of the mount point; pass a path, or --activate --all");
    }
    if (access == null
        && options.isEmpty()
        && removed.isEmpty()
        && !acceptRoot
        && !activate
        && !interval.isGiven()) {
      throw CliFailure.usage(
          "Nothing to change; expected --writable, --read-only, --option, --remove-option,"
              + " --sync-interval, --accept-root or --activate");
    }
  }

  /** Operators choose the sync intervals of their mounts before an upgrade. */
  @Override
  protected boolean needsUpgradedCluster() {
    return false;
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    Set<String> queued = inheriting(client, QUEUE);
    Map<String, Set<String>> hooked = new LinkedHashMap<>();
    MountOption.WEBHOOK_SECRETS.forEach(option -> hooked.put(option, inheriting(client, option)));
    ExitCodes exit = update(client);
    noteDropped(
        client,
        queued,
        QUEUE,
        " does not read the event queue of the original cluster, because that cluster would then"
            + " miss messages. Give it its own queue with --option "
            + QUEUE
            + "=URL");
    hooked.forEach((option, mounts) ->
        noteDropped(
            client,
            mounts,
            option,
            " has no webhook, because the store sends its events to the original cluster. Give it its"
                + " own with --option "
                + option
                + "=file:PATH"));
    return exit;
  }

  /** Paths of the mounts that this command may leave without this option of an event source. */
  private Set<String> inheriting(MetadataClient client, String option) {
    boolean replaced =
        options.containsKey(QUEUE)
            || MountOption.WEBHOOK_SECRETS.stream().anyMatch(options::containsKey);
    return activate && !replaced && !removed.contains(option) ? having(client, option) : Set.of();
  }

  private void noteDropped(MetadataClient client, Set<String> before, String option, String note) {
    Set<String> after = before.isEmpty() ? before : having(client, option);
    before.stream()
        .filter(mount -> !after.contains(mount))
        .forEach(mount -> output().note(mount + note));
  }

  /** Paths of the mounts that have this option. */
  private static Set<String> having(MetadataClient client, String option) {
    return client.listMounts().value().getMountsList().stream()
        .filter(mount -> mount.getOptionsList().stream().anyMatch(o -> o.getName().equals(option)))
        .map(MountEntry::getPath)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private ExitCodes update(MetadataClient client) {
    MountChanges changes =
        MountChanges.NONE
            .withSet(options)
            .withRemove(removed)
            .withAcceptRoot(acceptRoot)
            .withActivate(activate);
    if (access != null) {
      changes = changes.withWritable(access.writable());
    }
    if (!all) {
      apply(client, path.toString(), changes);
      interval.apply(client, path);
      if (!json()) {
        if (interval.isGiven()) {
          output().note(output().name(MountText.freshness(client, path)));
        }
        WebhookText.print(client, address(), path, options, output());
      }
      return ExitCodes.OK;
    }
    ExitCodes exit = ExitCodes.OK;
    for (MountEntry mount : client.listMounts().value().getMountsList()) {
      if (mount.getCondition().startsWith("INACTIVE")) {
        exit = activate(client, mount.getPath(), changes) ? exit : ExitCodes.PARTIAL;
      }
    }
    return exit;
  }

  private void apply(MetadataClient client, String mount, MountChanges changes) {
    String notice = client.updateMount(mount, changes).value().getNotice();
    if (!notice.isEmpty()) {
      output().note(notice);
    }
  }

  /** Goes on with the others if one cannot be. */
  private boolean activate(MetadataClient client, String mount, MountChanges changes) {
    try {
      apply(client, mount, changes);
      output().line("Active: " + mount);
      return true;
    } catch (MetadataException e) {
      output().note("Still inactive: " + mount + ": " + e.getMessage());
      return false;
    }
  }
}
