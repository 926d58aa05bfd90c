package io.cadastre.cli.journal;

import io.cadastre.cli.base.BackupTools;
import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.AdminClient;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.config.BareNumbers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.SecretReference;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryUris;
import io.cadastre.core.secret.Redactor;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/**
 * Where a repository is, as people write it: a directory, its URI, or that of a store with its
 * options. Without any: where the masters of this configuration file keep their backups, or those
 * of the local cluster that commands go to.
 */
public sealed class RepositoryPlace permits RepositoryView {
  private static final String FILE = "file:";
  private static final String MISSING =
      "Missing backup repository. Pass a directory or a store URI, or set"
          + " cadastre.master.backup.repository in the configuration file";

  @Option(
      names = "--option",
      paramLabel = "NAME=VALUE",
      description =
          "Store option for the repository, as for a mount; may be repeated. Pass a"
              + " secret as a reference: NAME=env:VARIABLE or NAME=file:PATH. The options in"
              + " the configuration file also apply to the configured repository and its"
              + " folders.")
  private Map<String, String> options = Map.of();

  /**
   * As a master opens it: a directory of its machine, or the URI of a store.
   *
   * @param text null for the configured one
   * @throws CliFailure USAGE if there is none, or it can be neither
   */
  BackupTools.Place of(CliContext context, String text) {
    Optional<Configuration> configuration =
        text == null || isStore(text) ? configuration(context) : Optional.empty();
    String configured = configuration.map(all -> all.get(ConfigKeys.BACKUP_REPOSITORY)).orElse("");
    String given = text == null ? configured : text;
    if (given.isEmpty() && text == null) {
      throw CliFailure.usage(MISSING);
    }
    Map<String, String> all = new HashMap<>();
    if (RepositoryUris.isWithin(given, configured)) {
      all.putAll(configuration.orElseThrow().get(ConfigKeys.BACKUP_OPTIONS));
    }
    all.putAll(options);
    BareNumbers.checkStoreOptions(options);
    return new BackupTools.Place(
        uri(given, "--option", all), all, plugins(configuration), asOfMillis(context));
  }

  OptionalLong asOfMillis(CliContext context) {
    return OptionalLong.empty();
  }

  /** The destination of a copy, which never gets the options of the masters' repository. */
  static BackupTools.Place ofCopy(CliContext context, String text, Map<String, String> options) {
    BareNumbers.checkStoreOptions(options);
    String uri = uri(text, "--to-option", options);
    if (!isStore(uri) && !Files.isDirectory(Path.of(uri))) {
      throw CliFailure.usage("--to: there is no directory " + uri + "; mount or create it");
    }
    Path plugins = plugins(isStore(uri) ? configuration(context) : Optional.empty());
    return new BackupTools.Place(uri, options, plugins, OptionalLong.empty());
  }

  private static String uri(String text, String option, Map<String, String> options) {
    String uri = isStore(text) ? text : directory(text).toString();
    if (!isStore(text) && !options.isEmpty()) {
      throw CliFailure.usage(
          option + " applies only to store URIs, and " + text + " is a directory");
    }
    return uri;
  }

  private static Path plugins(Optional<Configuration> configuration) {
    return configuration
        .map(settings -> settings.get(ConfigKeys.UFS_PLUGINS_DIR))
        .orElseGet(ConfigKeys.UFS_PLUGINS_DIR::defaultValue);
  }

  /** As above, but the last default is the leader's repository, whose options the masters have. */
  BackupTools.Place of(CliContext context, String text, AdminClient admin) {
    return of(context, isNamed(context, text) ? text : ofLeader(admin).uri());
  }

  private static boolean isNamed(CliContext context, String text) {
    return text != null
        || configuration(context)
            .filter(all -> !all.get(ConfigKeys.BACKUP_REPOSITORY).isEmpty())
            .isPresent();
  }

  /** The settings of a running master, with redacted secrets. */
  private record Configured(String uri, String options) {}

  private static Configured ofLeader(AdminClient admin) {
    Map<String, String> settings = new HashMap<>();
    try {
      QuorumInfo quorum = admin.quorum();
      String leader =
          quorum.getMembersList().stream()
              .filter(member -> member.getNode().equals(quorum.getLeader()))
              .findFirst()
              .orElseThrow(() -> new MetadataException(ErrorCode.UNAVAILABLE, "There is no leader"))
              .getClientAddress();
      admin
          .diagnostics()
          .settings(leader)
          .getSettingsList()
          .forEach(setting -> settings.put(setting.getKey(), setting.getValue()));
    } catch (MetadataException e) {
      throw CliFailure.usage(MISSING + ". The leader's setting cannot be read: " + e.getMessage());
    }
    String uri = settings.getOrDefault(ConfigKeys.BACKUP_REPOSITORY.name(), "");
    if (uri.isEmpty()) {
      throw CliFailure.usage(MISSING + ". The leader has no repository either");
    }
    return new Configured(uri, settings.getOrDefault(ConfigKeys.BACKUP_OPTIONS.name(), ""));
  }

  private static Optional<Configuration> configuration(CliContext context) {
    Optional<Configuration> file = StorageOption.configuration(context);
    return file.filter(settings -> settings.isSet(ConfigKeys.BACKUP_REPOSITORY))
        .or(() -> new ClusterLocator(context.options(), context.environment()).localMaster())
        .or(() -> file);
  }

  /**
   * One that is to be read on this machine.
   *
   * @throws CliFailure as above; NO if there is no such directory
   */
  public BackupTools.Place existing(CliContext context, String text) {
    BackupTools.Place place = of(context, text);
    if (!isStore(place.uri()) && !Files.isDirectory(Path.of(place.uri()))) {
      throw new CliFailure(
          ExitCodes.NO, "There is no directory " + place.uri() + " to read backups from");
    }
    return place;
  }

  /**
   * As above, but the last default is the leader's repository, with its options other than secrets.
   * A master must not choose which files and variables of this machine are read.
   */
  public BackupTools.Place existing(CliContext context, String text, AdminClient admin) {
    if (isNamed(context, text)) {
      return existing(context, text);
    }
    Configured leaders = ofLeader(admin);
    BackupTools.Place place = existing(context, leaders.uri());
    Map<String, String> all =
        new TreeMap<>(ConfigKeys.BACKUP_OPTIONS.parse(leaders.options(), "the leader"));
    if (options.keySet().stream().anyMatch(name -> name.endsWith(".profile"))) {
      // A profile replaces the leader's keys.
      all.values().removeIf(RepositoryPlace::isSecret);
    }
    all.putAll(options);
    String secrets =
        all.keySet().stream()
            .filter(name -> !options.containsKey(name) && isSecret(all.get(name)))
            .map(name -> " --option " + name + "=env:VARIABLE")
            .collect(Collectors.joining());
    if (!secrets.isEmpty()) {
      throw CliFailure.usage(
          "The cluster's repository " + place.uri() + " needs credentials. Pass" + secrets);
    }
    return new BackupTools.Place(place.uri(), all, place.plugins(), place.asOfMillis());
  }

  private static boolean isSecret(String value) {
    return SecretReference.isReference(value) || value.contains(Redactor.HIDDEN);
  }

  private static boolean isStore(String text) {
    return text.contains("://") && !text.startsWith(FILE);
  }

  private static Path directory(String text) {
    try {
      if (text.startsWith(FILE)) {
        return Path.of(URI.create(text)).normalize();
      }
      if (!text.isBlank()) {
        return Path.of(text).toAbsolutePath().normalize();
      }
    } catch (IllegalArgumentException e) {
      throw CliFailure.usage(text + " is not a directory: " + e.getMessage());
    }
    throw CliFailure.usage("The repository argument is empty; pass a directory or a store URI");
  }
}
