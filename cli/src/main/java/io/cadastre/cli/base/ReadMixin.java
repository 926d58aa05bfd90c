package io.cadastre.cli.base;

import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.config.MetadataLoadType;
import java.time.Duration;
import picocli.CommandLine.Option;

/**
 * How a read keeps in step with the store, and how new it must be. The option counts, else the key
 * given with -D; a value of the client's file yields to a path's own setting, which only the master
 * knows, so it is not sent.
 */
public final class ReadMixin extends ReadingOptions {
  private static final String NEVER_AGAIN = "-1";

  @Option(
      names = "--load-type",
      paramLabel = "TYPE",
      description = "What to load from the store when no sync is due: NEVER, ONCE or ALWAYS.")
  private MetadataLoadType loadType;

  @Option(
      names = "--sync-interval",
      paramLabel = "DURATION",
      description = "Sync with the store if the last sync is older than this: 0 always, -1 never.")
  private String interval;

  @Option(
      names = "--allow-stale",
      description =
          "If the store does not respond in time, return the loaded metadata and print a"
              + " warning.")
  private boolean allowStale;

  public ReadOptions options(Configuration configuration) {
    ReadOptions options =
        withLevel(SyncSettings.of(configuration).withAllowStale(allowStale), configuration);
    if (loadType != null) {
      options = options.withLoadType(LoadType.valueOf(loadType.name()));
    }
    return interval == null ? options : options.withSyncIntervalMillis(parse(interval).toMillis());
  }

  @Override
  protected void check() {
    super.check();
    if (interval != null) {
      parse(interval);
    }
  }

  @Override
  protected void warn(Output output) {
    if (interval != null) {
      ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL
          .warning(interval, "--sync-interval")
          .ifPresent(output::warn);
    }
  }

  private static Duration parse(String text) {
    return text.equals(NEVER_AGAIN)
        ? Duration.ofMillis(-1)
        : DurationType.readOrMillis(text, "--sync-interval");
  }
}
