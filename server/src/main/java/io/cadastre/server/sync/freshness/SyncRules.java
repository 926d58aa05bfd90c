package io.cadastre.server.sync.freshness;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.mount.StaleMounts;
import java.util.Optional;

/**
 * Finds the sync interval and load type of a path, and decides what a request needs from them.
 * Sends no request to a store. Thread-safe.
 */
public final class SyncRules {
  private static final int MAX_PARSED_INTERVALS = 1_000;

  // Keyed by the text of a policy's value, so that a read does not parse it again.
  private final Cache<String, Long> parsedIntervals =
      Caffeine.newBuilder().maximumSize(MAX_PARSED_INTERVALS).executor(Runnable::run).build();
  private final long defaultInterval;
  private final LoadType defaultLoadType;
  private final StaleMounts staleMounts;
  private final long silentInterval;

  public SyncRules(Configuration configuration, StaleMounts staleMounts) {
    this.staleMounts = staleMounts;
    this.silentInterval = configuration.get(ConfigKeys.CLUSTERS_SILENT_SYNC_INTERVAL).toMillis();
    this.defaultInterval =
        configuration.get(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL).toMillis();
    this.defaultLoadType =
        LoadType.valueOf(configuration.get(ConfigKeys.USER_FILE_METADATA_LOAD_TYPE).name());
  }

  /**
   * Empty if a request needs nothing from the store. Otherwise true for a sync, and false for a
   * load of the missing entries.
   *
   * @param known whether the namespace has the path
   */
  static Optional<Boolean> needed(
      long interval,
      Freshness.Covering covering,
      boolean known,
      SyncDepth depth,
      LoadType type,
      long nowMillis) {
    if (covering.invalidated()
        || isOld(interval, covering, nowMillis)
        || (covering.isOutdated() && type != LoadType.NEVER)) {
      return Optional.of(true);
    }
    return switch (type) {
      case NEVER -> Optional.empty();
      case ALWAYS -> depth == SyncDepth.SELF && known ? Optional.empty() : Optional.of(false);
      default -> {
        if (!known) {
          // Without an interval, nothing shows that the parent's listing is recent enough.
          yield interval > 0 ? Optional.empty() : Optional.of(false);
        }
        yield covering.exists() || depth == SyncDepth.SELF ? Optional.empty() : Optional.of(false);
      }
    };
  }

  /** Whether a mark is too old for this interval, or is overridden. */
  public static boolean isDue(long interval, Freshness.Covering covering, long nowMillis) {
    return covering.uncovered() != Freshness.Invalid.NOTHING
        || isOld(interval, covering, nowMillis);
  }

  /** Whether a mark is too old for this interval. */
  public static boolean isOld(long interval, Freshness.Covering covering, long nowMillis) {
    return interval == 0
        || (interval > 0 && (!covering.exists() || covering.millis() + interval <= nowMillis));
  }

  /**
   * Returns the first interval that is set by the call, the nearest path policy, the client or the
   * master. If a configured interval is -1 and a peer cluster is unreachable, the fallback interval
   * for that case applies.
   */
  public long interval(AppliedView view, NamespacePath path, SyncOptions options) {
    if (options.hasIntervalMillis()) {
      return options.getIntervalMillis();
    }
    long configured = configuredInterval(view, path, options);
    return configured < 0 && silentInterval >= 0 && lacksNews(view, path)
        ? silentInterval
        : configured;
  }

  private boolean lacksNews(AppliedView view, NamespacePath path) {
    return !staleMounts.all().isEmpty()
        && view.mounts()
            .resolve(path)
            .filter(found -> !staleMounts.of(found.mount().mountId()).isEmpty())
            .isPresent();
  }

  private long configuredInterval(AppliedView view, NamespacePath path, SyncOptions options) {
    Optional<PolicyTable.Effective> policy =
        view.policies().effective(path, ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name());
    if (policy.isPresent()) {
      return parsedIntervals.get(policy.get().value(), text -> parseInterval(policy.get()));
    }
    return options.hasDefaultIntervalMillis()
        ? options.getDefaultIntervalMillis()
        : defaultInterval;
  }

  private static long parseInterval(PolicyTable.Effective policy) {
    return ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL
        .parse(policy.value(), "policy " + policy.origin())
        .toMillis();
  }

  /** Returns the first load type that is set by the call, a policy, the client or the master. */
  public LoadType loadType(AppliedView view, NamespacePath path, SyncOptions options) {
    if (isSaid(options.getLoadType())) {
      return options.getLoadType();
    }
    return view.policies()
        .effective(path, ConfigKeys.USER_FILE_METADATA_LOAD_TYPE.name())
        .map(
            policy ->
                ConfigKeys.USER_FILE_METADATA_LOAD_TYPE.parse(
                    policy.value(), "policy " + policy.origin()))
        .map(type -> LoadType.valueOf(type.name()))
        .orElse(
            isSaid(options.getDefaultLoadType()) ? options.getDefaultLoadType() : defaultLoadType);
  }

  private static boolean isSaid(LoadType type) {
    return type != LoadType.LOAD_TYPE_DEFAULT && type != LoadType.UNRECOGNIZED;
  }

  /** Whether a policy below a path has an interval of its own, and the call has none. */
  public boolean differsBelow(AppliedView view, NamespacePath path, SyncOptions options) {
    return !options.hasIntervalMillis()
        && view.policies().under(path).entrySet().stream()
            .filter(policy -> !policy.getKey().equals(path))
            .anyMatch(
                policy ->
                    policy
                        .getValue()
                        .containsKey(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name()));
  }
}
