package io.cadastre.cli.local;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.path.NamespacePath;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

@Command(
    name = "start",
    description = {
      "Start a local cluster and wait until it is ready. Creates the cluster if the"
          + " directory has none.",
      "Masters that are already running are not restarted. -DKEY=VALUE is written to"
          + " the configuration of every master and takes effect when it starts."
          + " $$CADASTRE_MASTER_OPTS replaces the memory and garbage collector flags of the"
          + " masters' JVMs."
    })
public final class LocalStartCommand extends LocalBase {
  private static final int DEFAULT_MASTERS = 3;
  private static final int DEFAULT_BASE_PORT = 19_870;

  /** Three JVMs can need minutes on a busy host. If a master exits, the wait ends immediately. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "First port of a new cluster (default 19870). Each master uses three: Raft,"
              + " client and HTTP.")
  private Integer basePort;

  @Option(
      names = "--master",
      paramLabel = "NAME",
      description = "Start only this master of an existing cluster.")
  private String master;

  @Option(
      names = "--secure",
      description =
          "Create the cluster with mTLS on all ports, and a certificate for the current" + " user.")
  private boolean secure;

  @Option(
      names = "--gateway",
      description =
          "Also start an S3 gateway on the base port + 20, and print its key. Its store is"
              + " -Dcadastre.gateway.s3.endpoint=URL, or else the endpoint of the mounted buckets if that is on this machine, or else AWS.")
  private boolean gateway;

  @Option(
      names = "--gateway-mount",
      paramLabel = "PATH",
      description =
          "Like --gateway, with the endpoint, region, addressing style and CA of this mount. The gateway sends requests with your credentials there.")
  private NamespacePath gatewayMount;

  /** Gives `--masters` the meaning that it has here: a number. */
  public static void defineMasters(CommandSpec spec) {
    spec.remove(spec.findOption("--masters"));
    spec.addOption(
        OptionSpec.builder("--masters")
            .paramLabel("N")
            .type(Integer.class)
            .description("Number of masters in a new cluster: 1, 3 or 5 (default 3).")
            .build());
  }

  /** Null if not given. */
  private Integer masters() {
    return spec().findOption("--masters").getValue();
  }

  @Override
  protected ExitCodes run() throws InterruptedException {
    if (context().options().conf() != null) {
      throw CliFailure.usage(
          "--conf: `local start` writes the configuration of its masters itself; give their"
              + " settings with -DKEY=VALUE");
    }
    Map<String, String> settings = new LinkedHashMap<>(context().options().properties());
    Map<String, String> gatewaySettings = LocalGateway.takeSettings(settings);
    gateway |= gatewayMount != null;
    if (!gateway && !gatewaySettings.isEmpty()) {
      throw CliFailure.usage("-Dcadastre.gateway.* needs --gateway");
    }
    LocalDirectory directory = directory();
    try (LocalDirectory.Lock ignored = directory.lock()) {
      LocalState state = prepare(directory, settings);
      List<ClusterMember> chosen =
          master == null ? state.members().all() : List.of(state.member(master));
      try (LocalCluster cluster = cluster(directory, state)) {
        List<ClusterMember> started = startMissing(directory, cluster, chosen);
        NextCommands next = new NextCommands(context().environment(), directory, state);
        rememberAsLast(directory);
        List<MasterView> views = cluster.awaitServing(started, timeoutOr(START_TIMEOUT));
        LocalGateway localGateway = new LocalGateway(directory);
        if (gateway) {
          localGateway.start(
              context().environment(),
              state,
              withStore(localGateway.savedSettings(), gatewaySettings, cluster),
              timeoutOr(START_TIMEOUT));
        }
        print(directory, state, views);
        if (!json()) {
          if (gateway) {
            localGateway.instructions().forEach(output()::line);
          }
          output().flush();
          next.lines().forEach(output()::note);
        }
      }
    }
    return ExitCodes.OK;
  }

  /**
   * The -D settings win. A named mount replaces the saved store, and an implied one only completes
   * it.
   */
  private Map<String, String> withStore(
      Map<String, String> saved, Map<String, String> given, LocalCluster cluster) {
    Map<String, String> settings = new LinkedHashMap<>(saved);
    if (gatewayMount != null) {
      settings.keySet().removeAll(GatewayStore.KEYS);
      settings.putAll(new GatewayStore(cluster.mounts()).of(gatewayMount));
    }
    settings.putAll(given);
    boolean hasEndpoint =
        gatewayMount != null
            || settings.containsKey(ConfigKeys.GATEWAY_S3_ENDPOINT.name())
            || Stream.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .anyMatch(name -> context().environment().variable(name).isPresent());
    if (!hasEndpoint) {
      new GatewayStore(cluster.mounts())
          .ofOnlyEndpoint(output()::note)
          .forEach(settings::putIfAbsent);
    }
    return settings;
  }

  private LocalState prepare(LocalDirectory directory, Map<String, String> settings) {
    ConfigKeys.warnings(context().options().properties()).forEach(output()::warn);
    LocalSetup setup = new LocalSetup(directory, context().journalTools());
    LocalState state = LocalState.load(directory).orElse(null);
    if (state == null) {
      if (master != null) {
        return LocalState.require(directory);
      }
      LocalState planned =
          LocalState.plan(
              UUID.randomUUID(),
              masters() == null ? DEFAULT_MASTERS : checkedMasters(masters()),
              basePort == null ? DEFAULT_BASE_PORT : basePort);
      planned.members().all().forEach(PortCheck::requireFree);
      return setup.create(
          planned,
          settings,
          secure ? Optional.of(context().environment().user()) : Optional.empty());
    }
    requireSame(directory, state);
    if (secure && !Files.exists(directory.clientFile())) {
      throw CliFailure.usage(
          directory.path() + " holds a cluster without TLS; create another one with --dir");
    }
    LocalState finished = setup.finish(state);
    setup.change(finished, settings);
    return finished;
  }

  private static int checkedMasters(int number) {
    if (number != 1 && number != 3 && number != 5) {
      throw CliFailure.usage("--masters: got " + number + "; expected 1, 3 or 5");
    }
    return number;
  }

  private void requireSame(LocalDirectory directory, LocalState state) {
    int there = state.members().size();
    int port = state.members().all().get(0).raftPort();
    if ((masters() != null && masters() != there) || (basePort != null && basePort != port)) {
      throw CliFailure.usage(
          directory.path()
              + " holds a cluster of "
              + there
              + " masters from port "
              + port
              + "; start it without --masters and --base-port, or create another one with"
              + " --dir.");
    }
  }

  private List<ClusterMember> startMissing(
      LocalDirectory directory, LocalCluster cluster, List<ClusterMember> chosen) {
    List<ClusterMember> missing = new ArrayList<>();
    for (ClusterMember member : chosen) {
      switch (cluster.process(member).state()) {
        case GONE -> missing.add(member);
        case PAUSED ->
            output()
                .note(
                    member.name()
                        + " is paused; resume it with `cadastre local kill --master "
                        + member.name()
                        + " --signal CONT`");
        case RUNNING -> {}
      }
    }
    missing.forEach(PortCheck::requireFree);
    MasterLauncher launcher = launcher();
    missing.forEach(member -> launcher.start(directory.master(member.name())));
    return missing;
  }

  private MasterLauncher launcher() {
    return MasterLauncher.ofThisProcess(context().environment());
  }
}
