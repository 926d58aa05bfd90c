package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterLocator;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.UnexpandedPaths;
import io.cadastre.core.error.MetadataException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The storage directory of a stopped master: named, or that of its configuration file. */
final class StorageOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Storage directory of a stopped master. Default: cadastre.master.storage.dir in"
              + " the configuration file (--conf).")
  private Path dir;

  /**
   * @throws CliFailure USAGE if neither names one
   */
  Path path(CliContext context) {
    if (dir != null) {
      return dir.toAbsolutePath().normalize();
    }
    Configuration configuration =
        configuration(context)
            .orElseThrow(() ->
                CliFailure.usage(
                    "Missing storage directory. Pass --dir DIR, or the master's configuration file"
                        + " with --conf FILE."));
    Path storage = configuration.get(ConfigKeys.MASTER_STORAGE_DIR);
    if (!Files.exists(storage)) {
      checkNew(context, configuration, storage);
    }
    return storage;
  }

  /** A storage that exists stays usable, whatever its name. */
  private static void checkNew(CliContext context, Configuration configuration, Path storage) {
    String key = ConfigKeys.MASTER_STORAGE_DIR.name();
    String written = configuration.shown(ConfigKeys.MASTER_STORAGE_DIR);
    String origin = configuration.origin(ConfigKeys.MASTER_STORAGE_DIR);
    Optional<String> refusal = UnexpandedPaths.refusal(written);
    if (refusal.isPresent()) {
      throw MetadataException.invalid(key, refusal.get() + "; " + origin);
    }
    if (!Path.of(written).isAbsolute()) {
      context
          .output()
          .warn(
              key
                  + ": '"
                  + written
                  + "' is relative to the working directory, so the path is "
                  + storage
                  + "; start the master in this working directory, or write the full path; "
                  + origin);
    }
  }

  /** Whether the directory comes from the configuration file, which is then a master's. */
  boolean isConfigured() {
    return dir == null;
  }

  /** The master's settings, if there is a configuration file. */
  static Optional<Configuration> configuration(CliContext context) {
    ClusterLocator locator = new ClusterLocator(context.options(), context.environment());
    return locator.configurationFile().map(locator::master);
  }
}
