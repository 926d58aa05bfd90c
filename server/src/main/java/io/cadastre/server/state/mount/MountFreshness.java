package io.cadastre.server.state.mount;

import static io.cadastre.core.config.SyncKeys.USER_FILE_METADATA_LOAD_TYPE;
import static io.cadastre.core.config.SyncKeys.USER_FILE_METADATA_SYNC_INTERVAL;
import static io.cadastre.core.config.SyncKeys.USER_FILE_METADATA_SYNC_SCHEDULE;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides how fresh a read must be. Nothing else interprets the sync interval, the load type, the
 * schedule, or the state of a mount's events and peer clusters.
 *
 * <p>A path is <em>exact</em>, which is the interval 0, unless its owner or the caller has chosen a
 * cache. The first of these choices applies:
 *
 * <ol>
 *   <li>an interval in the call, the nearest policy, the client's or the master's configuration
 *   <li>the load type NEVER, which implies -1
 *   <li>a schedule, which implies twice its period
 *   <li>store events, which imply -1. Those of HDFS keep a path exact, because a barrier can prove
 *       that none is missing
 * </ol>
 *
 * A path that never expires relies on being notified of changes. So it is exact while its mount's
 * events are not working or a peer cluster is silent, unless the call itself has made the choice.
 *
 * <p>A call in a scope is exact, until the leader has replaced the scope by its age as the call's
 * interval. So a follower, a change or any other code that knows no scopes takes the safe side.
 *
 * <p>Sends no request to a store. Thread-safe.
 */
public final class MountFreshness {
  /** The interval of an exact path. */
  public static final long EXACT = 0;

  /** The interval of a path that never expires. */
  public static final long UNLIMITED = -1;

  private static final int MAX_PARSED_DURATIONS = 1_000;

  /** A scheduled run can then be a whole period late before a reader waits for the store. */
  private static final int SCHEDULE_PERIODS = 2;

  /** What has decided an interval. */
  public enum Basis {
    DEFAULT(""),
    INTERVAL(""),
    LOAD_TYPE("the load type is NEVER"),
    SCHEDULE("twice the period of the schedule"),
    EVENTS("store events are working"),
    BARRIER("one call to the NameNode proves that its events are complete"),
    UNPROVEN_EVENTS("store events have not reported a change yet"),
    FAILING_EVENTS("store events are failing"),
    SILENT_PEER("a peer cluster is out of contact");

    private final String text;

    Basis(String text) {
      this.text = text;
    }

    /** Whether something other than the interval's own key has decided. */
    public boolean isImplied() {
      return !text.isEmpty();
    }

    /** The reason for an implied interval, for users. */
    public String text() {
      return text;
    }
  }

  /** The maximum age of a path's metadata, and its reason. */
  public record Choice(long intervalMillis, Basis basis) {
    public boolean isExact() {
      return intervalMillis == EXACT;
    }

    /** The interval as a user would set it. */
    public String intervalText() {
      return intervalMillis > 0 ? DurationType.text(intervalMillis) : Long.toString(intervalMillis);
    }
  }

  // Keyed by the text of a policy's value, so that a read does not parse it again.
  private final Cache<String, Long> parsedMillis =
      Caffeine.newBuilder().maximumSize(MAX_PARSED_DURATIONS).executor(Runnable::run).build();
  private final StaleMounts staleMounts;
  private final Optional<Long> masterInterval;
  private final LoadType masterLoadType;
  private final long masterSchedule;

  public MountFreshness(Configuration configuration, StaleMounts staleMounts) {
    this.staleMounts = staleMounts;
    this.masterInterval =
        configuration.isSet(USER_FILE_METADATA_SYNC_INTERVAL)
            ? Optional.of(configuration.get(USER_FILE_METADATA_SYNC_INTERVAL).toMillis())
            : Optional.empty();
    this.masterLoadType = LoadType.valueOf(configuration.get(USER_FILE_METADATA_LOAD_TYPE).name());
    this.masterSchedule = configuration.get(USER_FILE_METADATA_SYNC_SCHEDULE).toMillis();
  }

  /** What applies to a caller without options. */
  public Choice choice(AppliedView view, NamespacePath path) {
    return choice(view, path, SyncOptions.getDefaultInstance());
  }

  public Choice choice(AppliedView view, NamespacePath path, SyncOptions options) {
    return choice(view, mountOf(view, path), path, options);
  }

  /**
   * @param mount the innermost mount of the path; null if it is on none
   */
  public Choice choice(
      AppliedView view, MountPoint mount, NamespacePath path, SyncOptions options) {
    if (isScoped(options)) {
      return new Choice(EXACT, Basis.INTERVAL);
    }
    if (options.hasIntervalMillis()) {
      return new Choice(options.getIntervalMillis(), Basis.INTERVAL);
    }
    Choice chosen = configured(view, mount, path, options);
    boolean notifiable = chosen.intervalMillis() < 0 || chosen.basis() == Basis.DEFAULT;
    if (mount == null || !notifiable || options.getLoadType() == LoadType.NEVER) {
      return chosen;
    }
    EventRows.Mounts events = view.image(EventRows.TABLE);
    if (events.all().contains(mount.mountId())) {
      if (events.failing().contains(mount.mountId())) {
        return new Choice(EXACT, Basis.FAILING_EVENTS);
      }
      if (!events.proven().contains(mount.mountId())) {
        return new Choice(EXACT, Basis.UNPROVEN_EVENTS);
      }
      if (chosen.isExact()) {
        chosen =
            mount.isHdfs() ? new Choice(EXACT, Basis.BARRIER) : new Choice(UNLIMITED, Basis.EVENTS);
      }
    }
    return chosen.isExact() || staleMounts.of(mount.mountId()).isEmpty()
        ? chosen
        : new Choice(EXACT, Basis.SILENT_PEER);
  }

  /** Whether a call must show the store as of the start of its scope. */
  public static boolean isScoped(SyncOptions options) {
    return !options.getScope().isEmpty() && options.getLoadType() != LoadType.NEVER;
  }

  /** The choice that the settings make, whatever the state of events and peers. */
  private Choice configured(
      AppliedView view, MountPoint mount, NamespacePath path, SyncOptions options) {
    Optional<Long> interval = millis(view, mount, path, USER_FILE_METADATA_SYNC_INTERVAL);
    if (interval.isEmpty()) {
      interval =
          options.hasDefaultIntervalMillis()
              ? Optional.of(options.getDefaultIntervalMillis())
              : masterInterval;
    }
    if (interval.isPresent()) {
      return new Choice(interval.get(), Basis.INTERVAL);
    }
    if (loadType(view, mount, path, options) == LoadType.NEVER) {
      return new Choice(UNLIMITED, Basis.LOAD_TYPE);
    }
    long period = scheduleMillis(view, mount, path);
    return period > 0
        ? new Choice(SCHEDULE_PERIODS * period, Basis.SCHEDULE)
        : new Choice(EXACT, Basis.DEFAULT);
  }

  /**
   * The maximum age of the permissions that authorize a call. A caller can only shorten it, or the
   * caller could keep a permission that the store has revoked.
   *
   * @param askedMillis the interval of the call
   */
  public long permissionsMillis(AppliedView view, NamespacePath path, long askedMillis) {
    long configured = choice(view, path).intervalMillis();
    return isShorter(configured, askedMillis) ? configured : askedMillis;
  }

  /** Whether the first interval expires earlier than the second. */
  public static boolean isShorter(long intervalMillis, long otherMillis) {
    return intervalMillis >= 0 && (otherMillis < 0 || intervalMillis < otherMillis);
  }

  public LoadType loadType(AppliedView view, NamespacePath path, SyncOptions options) {
    return loadType(view, mountOf(view, path), path, options);
  }

  /** Returns the first load type that is set by the call, a policy, the client or the master. */
  public LoadType loadType(
      AppliedView view, MountPoint mount, NamespacePath path, SyncOptions options) {
    if (isSet(options.getLoadType())) {
      return options.getLoadType();
    }
    return policy(view, mount, path, USER_FILE_METADATA_LOAD_TYPE)
        .map(policy -> LoadType.valueOf(parse(USER_FILE_METADATA_LOAD_TYPE, policy).name()))
        .orElse(
            isSet(options.getDefaultLoadType()) ? options.getDefaultLoadType() : masterLoadType);
  }

  public static boolean isSet(LoadType type) {
    return type != LoadType.LOAD_TYPE_DEFAULT && type != LoadType.UNRECOGNIZED;
  }

  /** The period of a path's scheduled syncs; negative if it has none. */
  public long scheduleMillis(AppliedView view, NamespacePath path) {
    return scheduleMillis(view, mountOf(view, path), path);
  }

  private long scheduleMillis(AppliedView view, MountPoint mount, NamespacePath path) {
    return millis(view, mount, path, USER_FILE_METADATA_SYNC_SCHEDULE).orElse(masterSchedule);
  }

  /** The policy that sets a key for a path. */
  public static Optional<PolicyTable.Effective> policy(
      AppliedView view, NamespacePath path, ConfigKey<?> key) {
    return policy(view, mountOf(view, path), path, key);
  }

  /**
   * A policy on a mount was chosen for that mount's store, so it does not apply to the mounts
   * below. A policy outside all mounts does.
   */
  private static Optional<PolicyTable.Effective> policy(
      AppliedView view, MountPoint mount, NamespacePath path, ConfigKey<?> key) {
    Optional<PolicyTable.Effective> nearest = view.policies().effective(path, key.name());
    if (nearest.isEmpty() || mount == null || mount.path().isPrefixOf(nearest.get().origin())) {
      return nearest;
    }
    MountPoint outermost = mount;
    for (MountPoint outer = mount; outer != null; outer = view.mounts().around(outer)) {
      outermost = outer;
    }
    return outermost.path().isRoot()
        ? Optional.empty()
        : view.policies().effective(outermost.path().parent(), key.name());
  }

  private Optional<Long> millis(
      AppliedView view, MountPoint mount, NamespacePath path, ConfigKey<Duration> key) {
    return policy(view, mount, path, key)
        .map(policy -> parsedMillis.get(policy.value(), text -> parse(key, policy).toMillis()));
  }

  private static <T> T parse(ConfigKey<T> key, PolicyTable.Effective policy) {
    return key.parse(key.fromStored(policy.value()), "policy " + policy.origin());
  }

  private static MountPoint mountOf(AppliedView view, NamespacePath path) {
    return view.mounts().resolve(path).map(MountResolution::mount).orElse(null);
  }
}
