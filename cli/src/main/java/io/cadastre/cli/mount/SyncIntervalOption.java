package io.cadastre.cli.mount;

import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.MountStateText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The sync interval of a mount, which is a policy of its mount point. */
final class SyncIntervalOption {
  static final ConfigKey<Duration> KEY = ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL;

  private static final String NAME = "--sync-interval";
  private static final String DEFAULT = "default";

  @Option(
      names = NAME,
      paramLabel = "DURATION",
      description =
          "Cache metadata for this long, such as 1m. 0 is exact: each read checks the store. -1 never"
              + " expires. `default` removes the choice, so the mount is exact unless it has working"
              + " events, a schedule or an inherited setting. Saved as a setting of PATH; see path-conf.")
  private String interval;

  boolean isGiven() {
    return interval != null;
  }

  private boolean isDefault() {
    return interval.strip().equalsIgnoreCase(DEFAULT);
  }

  void check(Output output) {
    if (isGiven() && !isDefault()) {
      try {
        KEY.parse(interval, NAME);
      } catch (MetadataException e) {
        throw e.with(
            "hint", "pass 0 for an exact mount, or `" + DEFAULT + "` to remove the interval");
      }
      KEY.warning(interval, NAME).ifPresent(output::warn);
    }
  }

  /**
   * Call it after the mount's own change, so that a refused command leaves the policy as it was.
   */
  void apply(MetadataClient client, NamespacePath mount) {
    if (!isGiven()) {
      return;
    }
    try {
      if (isDefault()) {
        client.unsetPolicy(mount.toString(), List.of(KEY.name()));
      } else {
        client.setPolicy(mount.toString(), Map.of(KEY.name(), interval));
      }
    } catch (MetadataException e) {
      // NOT_FOUND means that the mount has no interval to remove.
      if (e.code() != ErrorCode.NOT_FOUND) {
        throw e.with(
            "hint",
            "only the interval has failed; set it with `"
                + MountStateText.setInterval(mount.toString(), interval)
                + "`");
      }
    }
  }
}
