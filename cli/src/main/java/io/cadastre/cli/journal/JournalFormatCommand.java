package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MetadataClientBuilder;
import io.cadastre.core.api.GroupIds;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.core.version.Releases;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "format",
    description = {
      "Initialize an empty storage directory for a master. Deletes its existing"
          + " storage, after confirmation.",
      "All masters of a cluster share one cluster id: format the first one without --cluster-id,"
          + " and the others with the id that it printed.",
      "To join a running cluster, format with --join, then run `master start` and"
          + " `quorum add`."
    })
final class JournalFormatCommand extends CliCommand {
  @Mixin private StorageOption storage;

  @Mixin private NameOption name;

  @Option(
      names = "--cluster-id",
      paramLabel = "UUID",
      description = "Cluster id. Default: a new id.")
  private UUID clusterId;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT",
      description =
          "Client addresses of one or more masters of the running cluster to join,"
              + " separated by commas.")
  private String join;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected ExitCodes run() {
    if (join != null && clusterId != null) {
      throw CliFailure.usage("--join gets the id from the cluster; omit --cluster-id.");
    }
    QuorumInfo running = join == null ? null : runningCluster();
    JournalTools tools = context().journalTools();
    Path path = storage.path(context());
    String node = name.of(context());
    if (running != null && storage.isConfigured()) {
      StorageOption.configuration(context()).ifPresent(own -> checkMembers(own, running, node));
    }
    Optional<JournalTools.Identity> there = tools.identity(path);
    String question =
        there
            .map(identity ->
                "This deletes the storage of master "
                    + identity.node()
                    + " of cluster "
                    + identity.clusterId()
                    + " in "
                    + path
                    + ". Format it?")
            .orElse("Format " + path + " for master " + node + "?");
    Confirmation.require(context().environment(), yes, question);
    JournalTools.Identity made =
        running == null
            ? tools.format(path, node, clusterId == null ? UUID.randomUUID() : clusterId)
            : tools.format(
                path,
                node,
                UUID.fromString(running.getClusterId()),
                UUID.fromString(GroupIds.of(running)),
                true);
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("dir", path)
                  .put("name", made.node())
                  .put("clusterId", made.clusterId())
                  .put("incarnation", made.incarnation()));
    } else {
      output().line("Formatted " + path + " for " + made.node());
      output().line("Cluster id: " + made.clusterId());
    }
    return ExitCodes.OK;
  }

  /** A joining master fetches its checkpoint from the masters that its configuration names. */
  private void checkMembers(Configuration configuration, QuorumInfo running, String node) {
    List<String> configured = configuration.get(ConfigKeys.CLUSTER_MEMBERS).names();
    List<String> others =
        running.getMembersList().stream()
            .map(QuorumMember::getNode)
            .filter(member -> !member.equals(node))
            .toList();
    List<String> missing = others.stream().filter(name -> !configured.contains(name)).toList();
    if (missing.isEmpty()) {
      return;
    }
    String problem =
        "lacks the current members "
            + missing
            + ", so this master cannot fetch a snapshot from them. Add them";
    if (missing.size() == others.size()) {
      throw MetadataException.invalid("cadastre.cluster.members", problem + ", then format again");
    }
    String warning = "cadastre.cluster.members " + problem + " before it starts";
    output().note(json() ? Json.object().put("notice", warning).toString() : warning);
  }

  private QuorumInfo runningCluster() {
    List<String> masters =
        ConfigKeys.MASTERS.parse(join, "--join").stream().map(HostPort::toString).toList();
    MetadataClientBuilder builder =
        MetadataClient.builder().masters(masters).oldestRelease(Releases.PREVIOUS);
    tls().ifPresent(builder::tls);
    if (context().options().timeout() != null) {
      builder.callTimeout(
          ConfigKeys.USER_CALL_TIMEOUT.parse(context().options().timeout(), "--timeout"));
    }
    try (MetadataClient client = builder.build()) {
      return client.admin().quorum();
    }
  }

  /** As the file says that is for a master or a client; `-D` may set keys of a master, too. */
  private Optional<TlsFiles> tls() {
    Map<String, String> typed = new HashMap<>(context().options().properties());
    typed.keySet().removeIf(key -> !key.startsWith("cadastre.tls."));
    return TlsFiles.of(
        new ClusterLocator(context().options(), context().environment())
            .configurationFile()
            .map(file -> ConfigurationLoader.load(ConfigScope.CLIENT, file, typed))
            .orElseGet(() -> ConfigurationLoader.load(ConfigScope.CLIENT, typed)));
  }
}
