package io.cadastre.cli.mount;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.Converters;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.check.CheckOptions;
import io.cadastre.cli.feed.WebhookText;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.config.BareNumbers;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.MountJson;
import io.cadastre.core.path.NamespacePath;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "mount",
    description = {
      "Mount a store at a path, read-only unless --writable is given. Without"
          + " parameters, show the mount table.",
      "A mount is exact unless you choose a cache: each read checks the store.",
      "Pass a secret as a reference that the masters resolve: --option"
          + " NAME=env:VARIABLE or NAME=file:PATH."
    })
public final class MountCommand extends ClusterCommand {
  @ArgGroup private MountAccess access;

  @Option(names = "-p", description = "Create missing parent directories.")
  private boolean parents;

  @Option(
      names = "--shared",
      description = "Allow a store path that overlaps that of another mount.")
  private boolean shared;

  @Option(
      names = "--option",
      paramLabel = "NAME=VALUE",
      description = "Store option; may be repeated.")
  private Map<String, String> options = Map.of();

  @Mixin private SyncIntervalOption interval;

  @Option(
      names = "--owner",
      paramLabel = "USER",
      description = "For a store without owners, such as a bucket: the owner of the mount point.")
  private String owner;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "For a store without owners: the group of the mount point.")
  private String group;

  @Option(
      names = "--mode",
      paramLabel = "OCTAL",
      converter = Converters.Octal.class,
      description =
          "For a store without owners: the mode of the mount point, by default 700. The entries"
              + " below it inherit owner, group and mode.")
  private Integer mode;

  @Option(
      names = "--check",
      description = "Check the store first, like check-mount. If a check fails, mount nothing.")
  private boolean checkFirst;

  @Mixin private CheckOptions checks;

  @Parameters(index = "0", arity = "0..1", paramLabel = "PATH", description = "Absolute path.")
  private NamespacePath path;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "STORE-URI",
      description = "Store URI, such as file:///srv/data.")
  private String storeUri;

  @Override
  protected void check() {
    BareNumbers.checkStoreOptions(options);
    if ((path == null) != (storeUri == null)) {
      throw CliFailure.usage("Missing STORE-URI; expected: mount PATH STORE-URI");
    }
    boolean hasValues =
        interval.isGiven() || Stream.of(access, owner, group, mode).anyMatch(Objects::nonNull);
    if (path == null && (hasValues || shared || checkFirst || !options.isEmpty())) {
      throw CliFailure.usage("Missing PATH and STORE-URI; expected: mount PATH STORE-URI");
    }
    if (checks.areGiven() && !checkFirst) {
      throw CliFailure.usage("--test-writes and --test-user need --check");
    }
    interval.check(output());
  }

  @Override
  protected Optional<Duration> defaultTimeout() {
    return checkFirst ? Optional.of(CheckOptions.TIMEOUT) : Optional.empty();
  }

  private MountOptions mountOptions() {
    MountOptions mount =
        MountOptions.DEFAULT
            .withWritable(access != null && access.writable())
            .withShared(shared)
            .withProperties(options);
    mount = owner == null ? mount : mount.withOwner(owner);
    mount = group == null ? mount : mount.withGroup(group);
    return mode == null ? mount : mount.withMode(mode);
  }

  private Done mount(MetadataClient client) {
    try {
      Done done = client.mount(path.toString(), storeUri, mountOptions()).value();
      if (!done.getNotice().isEmpty()) {
        output().note(done.getNotice());
      }
      return done;
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.MOUNT_INTERSECTS) {
        throw e.with("hint", "pass --shared to allow the overlap");
      }
      throw e.code() == ErrorCode.NOT_FOUND && isParentMissing(client)
          ? e.with("hint", "pass -p to create missing parent directories")
          : e;
    }
  }

  /** NOT_FOUND can also mean that the store lacks its path. */
  private boolean isParentMissing(MetadataClient client) {
    return !path.isRoot() && !client.exists(path.parent().toString()).value();
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    if (path == null) {
      for (MountEntry mount : client.listMounts().value().getMountsList()) {
        output()
            .line(json() ? MountJson.of(mount).toString() : output().name(MountText.line(mount)));
      }
      return ExitCodes.OK;
    }
    if (checkFirst) {
      ExitCodes checked =
          checks.run(client, MountCheckRequest.ofStore(storeUri, mountOptions()), output(), json());
      output().flush();
      if (checked != ExitCodes.OK) {
        output().note("Nothing was mounted, because a check has failed");
        return checked;
      }
    }
    if (parents && !path.isRoot()) {
      client.createDirectory(path.parent().toString(), DirectoryOptions.DEFAULT.withParents(true));
    }
    String listers = mount(client).getAccess();
    if (!listers.isEmpty() && !json()) {
      output()
          .note(output().name(mode == null ? listers + " " + MountText.sharing(path) : listers));
    }
    interval.apply(client, path);
    String freshness = MountText.freshness(client, path);
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("path", path)
                  .put("storeUri", storeUri)
                  .put("freshness", freshness)
                  .putIfPresent("access", listers));
    } else {
      output().note(output().name(freshness));
      WebhookText.print(client, address(), path, options, output());
    }
    return ExitCodes.OK;
  }
}
