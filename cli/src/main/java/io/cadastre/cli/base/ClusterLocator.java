package io.cadastre.cli.base;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the cluster that a command is for: `--masters` (or `-Dcadastre.masters`),
 * $CADASTRE_MASTERS, the configuration file, the last local cluster of this user; in that order.
 */
public final class ClusterLocator {
  private static final String LOCAL_STATE_FILE = "local.properties";
  public static final String LOCAL_CLIENT_FILE = "client.properties";

  /** In the directory of each master of a local cluster. */
  public static final String LOCAL_MASTER_FILE = "cadastre.properties";

  private final GlobalOptions options;
  private final CliEnvironment environment;

  public ClusterLocator(GlobalOptions options, CliEnvironment environment) {
    this.options = options;
    this.environment = environment;
  }

  /**
   * @throws CliFailure USAGE if nothing names a cluster
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT for a wrong address or
   *     configuration file
   */
  public ClusterAddress locate() {
    Configuration configuration = configuration();
    return named(configuration)
        .or(() -> lastLocal(configuration))
        .orElseThrow(() ->
            CliFailure.usage(
                "No cluster is configured. Pass --masters HOST:PORT,..., set $CADASTRE_MASTERS,"
                    + " set cadastre.masters in conf/cadastre-site.properties, or start a local"
                    + " cluster with `cadastre local start`."));
  }

  private Optional<ClusterAddress> named(Configuration configuration) {
    if (options.masters() != null) {
      return Optional.of(given(configuration, options.masters(), "--masters"));
    }
    boolean typed =
        configuration.isSet(ConfigKeys.MASTERS)
            && configuration.origin(ConfigKeys.MASTERS).equals("-D");
    Optional<String> variable = environment.variable("CADASTRE_MASTERS");
    if (variable.isPresent() && !typed) {
      return Optional.of(given(configuration, variable.get(), "$CADASTRE_MASTERS"));
    }
    if (configuration.isSet(ConfigKeys.MASTERS)) {
      return Optional.of(
          new ClusterAddress(
              configuration.get(ConfigKeys.MASTERS),
              configuration.origin(ConfigKeys.MASTERS),
              configuration));
    }
    if (configuration.isSet(ConfigKeys.CLUSTER_MEMBERS)) {
      return Optional.of(
          new ClusterAddress(
              clientAddresses(configuration.get(ConfigKeys.CLUSTER_MEMBERS)),
              configuration.origin(ConfigKeys.CLUSTER_MEMBERS),
              configuration));
    }
    return Optional.empty();
  }

  /** The settings of a master of the last local cluster, if commands go there. */
  public Optional<Configuration> localMaster() {
    if (named(configuration()).isPresent()) {
      return Optional.empty();
    }
    return lastLocalState()
        .flatMap(state -> {
          try (Stream<Path> files = Files.list(state.getParent())) {
            return files
                .map(master -> master.resolve(LOCAL_MASTER_FILE))
                .filter(Files::exists)
                .min(Comparator.naturalOrder());
          } catch (IOException e) {
            throw CliFailure.local("Cannot read " + state.getParent(), e);
          }
        })
        .map(this::master);
  }

  /** The settings of a master in this file, and of `-D`. */
  public Configuration master(Path file) {
    return warned(
        ConfigurationLoader.load(ConfigScope.MASTER, file, options.properties()),
        ConfigScope.MASTER);
  }

  private Configuration warned(Configuration configuration, ConfigScope scope) {
    configuration.warnings(scope).forEach(environment.output()::warn);
    return configuration;
  }

  /** The client's settings: of {@link #configurationFile}, and of `-D`. */
  public Configuration configuration() {
    Configuration configuration =
        configurationFile()
            .map(path -> ConfigurationLoader.load(ConfigScope.CLIENT, path, options.properties()))
            .orElseGet(() -> ConfigurationLoader.load(ConfigScope.CLIENT, options.properties()));
    return warned(configuration, ConfigScope.CLIENT);
  }

  /**
   * `--conf`, $CADASTRE_CONF, or conf/cadastre-site.properties of the installation if it is there.
   */
  public Optional<Path> configurationFile() {
    if (options.conf() != null) {
      return Optional.of(options.conf());
    }
    return environment
        .variable("CADASTRE_CONF")
        .map(Path::of)
        .or(() ->
            environment
                .installation()
                .map(home -> home.resolve("conf").resolve("cadastre-site.properties"))
                .filter(Files::exists));
  }

  /** The options that lead another command to the same configuration file and masters. */
  public List<String> repeatedOptions() {
    List<String> words = new ArrayList<>();
    Optional.ofNullable(options.conf())
        .or(() -> environment.variable("CADASTRE_CONF").map(Path::of))
        .ifPresent(file -> words.addAll(List.of("--conf", file.toAbsolutePath().toString())));
    if (options.masters() != null) {
      words.addAll(List.of("--masters", options.masters()));
    }
    return words;
  }

  /** The client's settings that a local cluster asks for, if it asks for any. */
  public static Configuration localClient(
      Path directory, Map<String, String> overrides, Configuration otherwise) {
    Path file = directory.resolve(LOCAL_CLIENT_FILE);
    return Files.exists(file)
        ? ConfigurationLoader.load(ConfigScope.CLIENT, file, overrides)
        : otherwise;
  }

  /** Holds the directory of this user's last local cluster. */
  public static Path lastLocalFile(Path home) {
    return home.resolve(".cadastre").resolve("last-local");
  }

  private static ClusterAddress given(Configuration configuration, String text, String origin) {
    return new ClusterAddress(ConfigKeys.MASTERS.parse(text, origin), origin, configuration);
  }

  private Optional<ClusterAddress> lastLocal(Configuration configuration) {
    return lastLocalState()
        .map(state -> {
          String members =
              PropertiesFile.read(state).getOrDefault(ConfigKeys.CLUSTER_MEMBERS.name(), "");
          return new ClusterAddress(
              clientAddresses(ConfigKeys.CLUSTER_MEMBERS.parse(members, state.toString())),
              "the local cluster in " + state.getParent(),
              localClient(state.getParent(), options.properties(), configuration));
        });
  }

  private Optional<Path> lastLocalState() {
    Path pointer = lastLocalFile(environment.home());
    if (!Files.exists(pointer)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Path.of(Files.readString(pointer).strip()).resolve(LOCAL_STATE_FILE))
          .filter(Files::exists);
    } catch (IOException e) {
      throw CliFailure.local("Cannot read " + pointer + ": " + e.getMessage(), e);
    }
  }

  private static List<HostPort> clientAddresses(ClusterMembers members) {
    return members.all().stream().map(ClusterMember::rpc).toList();
  }
}
