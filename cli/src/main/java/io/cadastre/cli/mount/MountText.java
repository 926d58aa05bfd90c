package io.cadastre.cli.mount;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.cli.format.MountStateText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.EffectiveProperty;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.time.Duration;

/** The lines that the commands for mounts print. */
final class MountText {
  /** The origin of an effective value that nobody has set. */
  static final String DEFAULT_ORIGIN = "master: default";

  private MountText() {}

  /** `file:///srv/data on /data (local, read-only, key=value)`, then what is wrong, if anything. */
  static String line(MountEntry mount) {
    StringBuilder line = new StringBuilder(mount.getStoreUri());
    line.append(" on ").append(mount.getPath());
    line.append(" (").append(mount.getStoreType());
    line.append(mount.getWritable() ? ", writable" : ", read-only");
    if (mount.getShared()) {
      line.append(", shared");
    }
    for (MountOption option : mount.getOptionsList()) {
      line.append(", ").append(option.getName()).append('=').append(option.getValue());
    }
    line.append(')');
    if (!mount.getCondition().isEmpty()) {
      line.append(" ").append(ListingFormat.field(mount.getCondition()));
    }
    return line.toString();
  }

  /** How to open a mount that only its owner can list. */
  static String sharing(NamespacePath path) {
    return "To share it with its group, run `cadastre fs chmod -R g+rX "
        + ShellWords.quote(path.toString())
        + "`; for all users, use a+rX.";
  }

  /**
   * Whether a mount is exact or caches, and why, as the master has decided. The mount has been
   * changed already, so a failure to read that does not fail the command.
   */
  static String freshness(MetadataClient client, NamespacePath path) {
    try {
      return freshness(
          path,
          client.effectivePolicy(path.toString()).value().getPropertiesList().stream()
              .filter(property -> property.getKey().equals(SyncIntervalOption.KEY.name()))
              .findFirst()
              .orElseThrow());
    } catch (MetadataException e) {
      return path + " is mounted, but its sync settings cannot be read: " + e.getMessage();
    }
  }

  private static String freshness(NamespacePath path, EffectiveProperty interval) {
    Duration age = SyncIntervalOption.KEY.parse(interval.getValue(), interval.getOrigin());
    String reason = " (" + interval.getOrigin() + ").";
    if (age.isNegative()) {
      return path + " caches metadata until a change is reported or synced" + reason;
    }
    if (!age.isZero()) {
      return path + " caches metadata for up to " + interval.getValue() + reason;
    }
    return path
        + " is exact: each read checks the store"
        + (interval.getOrigin().equals(DEFAULT_ORIGIN)
            ? ". A cache needs working store events, or `"
                + MountStateText.setInterval(path.toString(), "1m")
                + "`."
            : reason);
  }
}
