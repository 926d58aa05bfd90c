package io.cadastre.cli.mount;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.core.api.proto.EffectiveProperties;
import io.cadastre.core.api.proto.EffectiveProperty;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The lines that `mount` prints. */
final class MountText {
  private static final ConfigKey<Duration> INTERVAL = ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL;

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

  /** How a new mount learns of changes that other programs make in its store. */
  static String freshness(
      NamespacePath path, Map<String, String> options, EffectiveProperties policy) {
    List<String> ways = new ArrayList<>();
    if (options.entrySet().stream().anyMatch(MountText::turnsEventsOn)) {
      ways.add("from the store's events");
    }
    unlessNever(policy, INTERVAL)
        .map(
            interval ->
                INTERVAL.parse(interval, "policy").isZero()
                    ? "on every access"
                    : "on access, if the last sync is older than " + interval)
        .ifPresent(ways::add);
    unlessNever(policy, ConfigKeys.USER_FILE_METADATA_SYNC_SCHEDULE)
        .ifPresent(schedule -> ways.add("by a full sync every " + schedule));
    if (!ways.isEmpty()) {
      return path + " detects external changes " + String.join(", and ", ways) + ".";
    }
    return path
        + " detects external changes to loaded paths only when you run `cadastre fs"
        + " load-metadata -R -F`; to sync on access, run `"
        + setInterval(path, "1m")
        + "`.";
  }

  /** The command that sets the sync interval of a path. */
  static String setInterval(NamespacePath path, String interval) {
    return ShellWords.join(
        List.of("cadastre", "path-conf", "set", path.toString(), INTERVAL.name() + "=" + interval));
  }

  private static boolean turnsEventsOn(Map.Entry<String, String> option) {
    return option.getKey().endsWith(".events.queue")
        || option.getKey().endsWith(".events.secret")
        || (option.getKey().endsWith(".events") && Boolean.parseBoolean(option.getValue().strip()));
  }

  private static Optional<String> unlessNever(EffectiveProperties policy, ConfigKey<Duration> key) {
    return policy.getPropertiesList().stream()
        .filter(property -> property.getKey().equals(key.name()))
        .map(EffectiveProperty::getValue)
        .filter(value -> !key.parse(value, "policy").isNegative())
        .findFirst();
  }
}
