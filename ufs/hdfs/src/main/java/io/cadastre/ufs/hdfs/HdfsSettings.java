package io.cadastre.ufs.hdfs;

import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.spi.UfsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.client.HdfsClientConfigKeys;

/**
 * The options of a mount, checked, and the Hadoop configuration that they make. What is set first
 * wins: `hadoop.*`, `dfs.*` and `ipc.*` options, then the site files, then our defaults, then
 * Hadoop's.
 *
 * @param user who asks, where there is no Kerberos, or who is impersonated, where there is
 * @param principal and keytab: both or none
 * @param impersonatesCallers whether changes are sent as the caller's proxy user; empty if the
 *     mount's owner has not chosen
 */
record HdfsSettings(
    Configuration configuration,
    Optional<String> user,
    Optional<String> principal,
    Optional<Path> keytab,
    Optional<Boolean> impersonatesCallers) {
  static final String CONF_DIR = "hdfs.conf.dir";
  static final String USER = "hdfs.user";
  static final String PRINCIPAL = "hdfs.kerberos.principal";
  static final String KEYTAB = "hdfs.kerberos.keytab";

  /** Whether changes are sent as the caller's proxy user: `true`. */
  static final String PROXY_USER = "hdfs.proxy.user";

  /** Whether the name node is asked for its edits: `true`. */
  static final String EVENTS = "hdfs.events";

  /** The pause after a request that has returned the newest edits. */
  static final String EVENTS_INTERVAL = "hdfs.events.interval";

  private static final DurationType INTERVALS = DurationType.between("10ms", "1h").orMillis();

  private static final Set<String> OWN =
      Set.of(CONF_DIR, USER, PRINCIPAL, KEYTAB, PROXY_USER, EVENTS, EVENTS_INTERVAL);
  private static final List<String> PASSED_ON = List.of("hadoop.", "dfs.", "ipc.");
  private static final List<String> SITE_FILES = List.of("core-site.xml", "hdfs-site.xml");

  /** How old the last `msync` may be when an observer is read; 0 sends one before each read. */
  private static final String OBSERVERS_ASK_FIRST =
      "dfs.client.failover.observer.auto-msync-period.";

  private static final String AUTHENTICATION = "hadoop.security.authentication";

  /**
   * Reads and checks the options and the site files.
   *
   * @throws MetadataException INVALID_ARGUMENT, naming the option
   */
  static HdfsSettings of(UfsSettings settings) {
    Map<String, String> passedOn = new HashMap<>();
    Set<String> known = new HashSet<>(OWN);
    settings
        .options()
        .forEach((key, value) -> {
          if (PASSED_ON.stream().anyMatch(key::startsWith)) {
            passedOn.put(key, value);
            known.add(key);
          }
        });
    settings.checkOptions(HdfsUnderFileSystemFactory.SCHEME, known);
    settings.flag(EVENTS);
    eventsInterval(settings);
    HdfsLogin.prepareProcess();
    Configuration configuration = new HdfsConfiguration();
    configuration.setClassLoader(HdfsSettings.class.getClassLoader());
    configuration.addResource(HdfsSettings.class.getResource("defaults.xml"));
    settings.option(CONF_DIR).ifPresent(directory -> addSiteFiles(configuration, directory));
    passedOn.forEach(configuration::set);
    Optional<String> principal = settings.option(PRINCIPAL).map(String::strip);
    Optional<Path> keytab = settings.option(KEYTAB).map(text -> file(KEYTAB, text));
    if (principal.isPresent() != keytab.isPresent()) {
      throw MetadataException.invalid(
          "option " + (principal.isPresent() ? KEYTAB : PRINCIPAL),
          "is missing; expected it together with " + (principal.isPresent() ? PRINCIPAL : KEYTAB));
    }
    HdfsSettings read =
        new HdfsSettings(
            configuration,
            settings.option(USER),
            principal,
            keytab,
            settings.option(PROXY_USER).map(given -> settings.flag(PROXY_USER)));
    if (read.usesKerberos() != principal.isPresent()) {
      throw MetadataException.invalid(
          "option " + PRINCIPAL,
          read.usesKerberos()
              ? "is missing; the site files require Kerberos"
              : "is given, but " + AUTHENTICATION + " is not 'kerberos' in the site files");
    }
    if (principal.isEmpty() && read.user().isEmpty() && HdfsLogin.processUser().isEmpty()) {
      throw MetadataException.invalid(
          "option " + USER,
          "is missing, and the user id of this master has no name; set it to the HDFS user");
    }
    if (!read.usesKerberos()) {
      SimpleAuthSockets.install(configuration);
    }
    return read;
  }

  /**
   * @throws MetadataException INVALID_ARGUMENT, naming the option
   */
  static Duration eventsInterval(UfsSettings settings) {
    String text = settings.option(EVENTS_INTERVAL).orElse("1s");
    try {
      return INTERVALS.parse(text);
    } catch (IllegalArgumentException e) {
      throw MetadataException.invalid(
          "option " + EVENTS_INTERVAL, "'" + text + "': expected " + INTERVALS.expected());
    }
  }

  private static void addSiteFiles(Configuration configuration, String directory) {
    List<Path> found = new ArrayList<>();
    for (String name : SITE_FILES) {
      Path file = file(CONF_DIR, directory).resolve(name);
      if (Files.isReadable(file)) {
        found.add(file);
      }
    }
    if (found.isEmpty()) {
      throw MetadataException.invalid(
          "option " + CONF_DIR,
          "'" + directory + "' contains none of " + SITE_FILES + " that this master can read");
    }
    try {
      found.forEach(file -> configuration.addResource(new org.apache.hadoop.fs.Path(file.toUri())));
      // Read now, so that a mistake in them is told to who mounts.
      configuration.size();
    } catch (RuntimeException e) {
      throw MetadataException.invalid(
          "option " + CONF_DIR, "the site files in '" + directory + "' cannot be parsed: " + e);
    }
  }

  private static Path file(String option, String text) {
    Path path = Path.of(text);
    if (!path.isAbsolute()) {
      throw MetadataException.invalid(
          "option " + option, "'" + text + "' is not an absolute path on the master's machine");
    }
    return path;
  }

  /**
   * The configuration of a client that sees what others wrote before it asks, as other masters are:
   * reads of observers wait until these have it, and Routers send reads to the active name node.
   */
  Configuration forNameService(String name) {
    configuration.set(OBSERVERS_ASK_FIRST + name, "0");
    configuration.set(HdfsClientConfigKeys.DFS_RBF_OBSERVER_READ_ENABLE, "false");
    return configuration;
  }

  boolean usesKerberos() {
    return configuration.get(AUTHENTICATION, "simple").equalsIgnoreCase("kerberos");
  }

  /** Not the configuration: it may hold secrets. */
  @Override
  public String toString() {
    return "HdfsSettings[user=" + user + ", principal=" + principal + "]";
  }
}
