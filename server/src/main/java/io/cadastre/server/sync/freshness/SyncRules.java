package io.cadastre.server.sync.freshness;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.server.access.Caller;
import io.cadastre.server.access.PathResolver;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.cache.DirectoryEntry;
import io.cadastre.server.effects.WriteLeases;
import io.cadastre.server.mount.StaleMounts;
import io.cadastre.server.sync.table.TableRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the settings that are in force for a path: its sync interval and load type, and the rules
 * for tables and uploads. Reads no marks, and sends no request to a store. Thread-safe.
 */
public final class SyncRules {
  private static final int MAX_PARSED_INTERVALS = 1_000;

  /** Every read checks this many leases, however old they are. */
  private static final int FEW_LEASES = 2;

  private static final String INTERVAL = ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name();
  private static final String LOAD_TYPE = ConfigKeys.USER_FILE_METADATA_LOAD_TYPE.name();

  // Keyed by the text of a policy's value, so that a read does not parse it again.
  private final Cache<String, Long> parsedIntervals =
      Caffeine.newBuilder().maximumSize(MAX_PARSED_INTERVALS).executor(Runnable::run).build();
  private final PathResolver resolver;
  private final Caller system;
  private final TableRule tables;
  private final StaleMounts staleMounts;
  private final long defaultInterval;
  private final LoadType defaultLoadType;
  private final long silentInterval;
  private final long fallbackInterval;
  private final ReadPaths readPaths = new ReadPaths();

  public SyncRules(Configuration configuration, PathResolver resolver, StaleMounts staleMounts) {
    this.resolver = resolver;
    this.system = Caller.system(configuration.get(ConfigKeys.SECURITY_SUPERUSER));
    this.tables = new TableRule(resolver.facts());
    this.staleMounts = staleMounts;
    this.silentInterval = configuration.get(ConfigKeys.CLUSTERS_SILENT_SYNC_INTERVAL).toMillis();
    this.fallbackInterval = configuration.get(ConfigKeys.EVENTS_FALLBACK_INTERVAL).toMillis();
    this.defaultInterval =
        configuration.get(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL).toMillis();
    this.defaultLoadType =
        LoadType.valueOf(configuration.get(ConfigKeys.USER_FILE_METADATA_LOAD_TYPE).name());
  }

  /** Resolves a path without permission checks; empty if it is below a file. */
  public Optional<Resolution> resolve(AppliedView view, NamespacePath path) {
    return resolver.resolveUnlessBelowFile(view, path, system);
  }

  /**
   * @throws MetadataException NOT_FOUND or NOT_A_DIRECTORY
   */
  public Resolution require(AppliedView view, NamespacePath path) {
    Resolution found = resolver.resolve(view, path, system);
    found.existing();
    return found;
  }

  /** The user that syncs act as. */
  public String superuser() {
    return system.user();
  }

  /** Empty unless the path is a directory. */
  public Optional<Resolution> directory(AppliedView view, NamespacePath path) {
    return resolve(view, path).filter(Resolution::isDirectory);
  }

  /** See {@link PathResolver#directoriesTo}. */
  public List<DirectoryEntry> directoriesTo(AppliedView view, NamespacePath path) {
    return resolver.directoriesTo(view, path);
  }

  /** Empty unless the path is a directory. */
  public Optional<Long> directoryId(AppliedView view, NamespacePath path) {
    List<DirectoryEntry> way = directoriesTo(view, path);
    return way.isEmpty() ? Optional.empty() : Optional.of(way.get(path.depth()).id());
  }

  /** Resolves a query's path and settings; empty if the path is on no mount. */
  public Optional<Read> read(AppliedView view, Query query) {
    NamespacePath path = query.path();
    Optional<MountResolution> mount = view.mounts().resolve(path);
    if (mount.isEmpty()) {
      return Optional.empty();
    }
    Resolution target = resolver.resolveMounted(view, path, system).orElse(null);
    boolean recursive = query.depth() == SyncDepth.ALL;
    SyncOptions options =
        tables.options(view, mount.get().mount().path(), path, target, recursive, query.options());
    return Optional.of(read(view, mount.get(), path, target, query.depth(), options));
  }

  /** A `stat` without options of its own. */
  Read configured(AppliedView view, MountResolution mount, Resolution target) {
    return read(
        view, mount, target.path(), target, SyncDepth.SELF, SyncOptions.getDefaultInstance());
  }

  private Read read(
      AppliedView view,
      MountResolution mount,
      NamespacePath path,
      Resolution target,
      SyncDepth depth,
      SyncOptions given) {
    SyncOptions options = WriteLeases.isHeld(view, path) ? WriteLeases.due(given) : given;
    long interval = interval(view, path, options);
    return new Read(mount, path, target, depth, options, interval, loadType(view, path, options));
  }

  /**
   * The policies and uploads below a query's path, which may be due although the path is not.
   *
   * @param isChecked whether a leased file needs no request in a read that has many of them
   */
  List<Query> partsInside(AppliedView view, Query query, Predicate<NamespacePath> isChecked) {
    List<Query> parts = new ArrayList<>(0);
    SyncOptions options = query.options();
    boolean recursive = query.depth() == SyncDepth.ALL;
    if (recursive) {
      policiesBelow(view, query.path(), options)
          .filter(path -> !view.mounts().isMountPoint(path) && isStricter(view, path, options))
          .forEach(path -> parts.add(new Query(path, SyncDepth.ALL, options)));
    }
    if (query.uploads()) {
      Map<NamespacePath, List<NamespacePath>> leased =
          WriteLeases.in(view, query.path(), recursive);
      if (leased.values().stream().mapToInt(List::size).sum() > FEW_LEASES) {
        leased.values().forEach(files -> files.removeIf(isChecked));
      }
      leased.forEach((directory, files) -> addUploads(view, directory, files, options, parts));
    }
    return parts;
  }

  /** Whether a path can be due while a mark on its parent is fresh. */
  private boolean isStricter(AppliedView view, NamespacePath path, SyncOptions options) {
    long own = interval(view, path, options);
    long above = interval(view, path.parent(), options);
    LoadType type = loadType(view, path, options);
    return (own >= 0 && (above < 0 || own < above))
        || (type != LoadType.NEVER && type != loadType(view, path.parent(), options));
  }

  private void addUploads(
      AppliedView view,
      NamespacePath directory,
      List<NamespacePath> files,
      SyncOptions options,
      List<Query> parts) {
    // At interval 0 the directory is listed anyway.
    if (interval(view, directory, options) == 0) {
      return;
    }
    SyncOptions due = WriteLeases.due(options);
    // Every read repeats these requests, so their number matters more than their size.
    if (directory(view, directory)
        .filter(found -> files.size() > 1 + InodeRow.childCount(found.row()) / KeyLimits.MAX_KEYS)
        .isPresent()) {
      parts.add(new Query(directory, SyncDepth.CHILDREN, due));
    } else {
      files.forEach(file -> parts.add(new Query(file, SyncDepth.SELF, due)));
    }
  }

  /** Whether a policy below a path has a setting that the call does not override. */
  boolean differsBelow(AppliedView view, NamespacePath path, SyncOptions options) {
    return policiesBelow(view, path, options).findAny().isPresent();
  }

  /** The policies below a path that keep their directories from being loaded or synced. */
  List<NamespacePath> neverLoadedBelow(AppliedView view, NamespacePath path, SyncOptions options) {
    return policiesBelow(view, path, options)
        .filter(below -> isNeverLoaded(view, below, options))
        .toList();
  }

  boolean isNeverLoaded(AppliedView view, NamespacePath path, SyncOptions options) {
    return loadType(view, path, options) == LoadType.NEVER && interval(view, path, options) < 0;
  }

  /** Whether a policy below a path limits the age of its directories. */
  boolean hasIntervalBelow(AppliedView view, NamespacePath path, SyncOptions options) {
    return policiesBelow(view, path, options)
        .anyMatch(below -> interval(view, below, options) >= 0);
  }

  /** Whether a subtree's mark can be older than its interval although nothing in it is due. */
  boolean hasLongerIntervalBelow(AppliedView view, Read read) {
    return policiesBelow(view, read.path(), read.options())
        .map(below -> interval(view, below, read.options()))
        .anyMatch(below -> below < 0 || below > read.interval());
  }

  private static Stream<NamespacePath> policiesBelow(
      AppliedView view, NamespacePath path, SyncOptions options) {
    return view.policies().under(path).entrySet().stream()
        .filter(
            policy ->
                (!options.hasIntervalMillis() && policy.getValue().containsKey(INTERVAL))
                    || (!isSet(options.getLoadType()) && policy.getValue().containsKey(LOAD_TYPE)))
        .map(Map.Entry::getKey)
        .filter(below -> !below.equals(path));
  }

  /** Why a mount's known entries may be stale: its guard, or missing events; otherwise empty. */
  public String staleReason(MountPoint mount) {
    return mount.guarded() ? "GUARDED: " + mount.guardReason() : staleMounts.of(mount.mountId());
  }

  /**
   * Returns the first interval that is set by the call, the nearest path policy, the client or the
   * master. All but the call's own give way to a fallback interval while a peer cluster is
   * unreachable or the mount's events are failing.
   */
  public long interval(AppliedView view, NamespacePath path, SyncOptions options) {
    if (options.hasIntervalMillis()) {
      return options.getIntervalMillis();
    }
    long configured = configuredInterval(view, path, options);
    long interval =
        configured < 0 && silentInterval >= 0 && isSilent(view, path) ? silentInterval : configured;
    boolean isLonger = fallbackInterval >= 0 && (interval < 0 || interval > fallbackInterval);
    return isLonger && hasFailingEvents(view, path) ? fallbackInterval : interval;
  }

  private static boolean hasFailingEvents(AppliedView view, NamespacePath path) {
    Set<Long> failing = view.image(EventRows.TABLE).failing();
    return !failing.isEmpty()
        && view.mounts()
            .resolve(path)
            .filter(found -> failing.contains(found.mount().mountId()))
            .isPresent();
  }

  /** The paths that callers have read on mounts with events. */
  public ReadPaths readPaths() {
    return readPaths;
  }

  private boolean isSilent(AppliedView view, NamespacePath path) {
    return !staleMounts.all().isEmpty()
        && view.mounts()
            .resolve(path)
            .filter(found -> !staleMounts.of(found.mount().mountId()).isEmpty())
            .isPresent();
  }

  private long configuredInterval(AppliedView view, NamespacePath path, SyncOptions options) {
    Optional<PolicyTable.Effective> policy = view.policies().effective(path, INTERVAL);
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
    if (isSet(options.getLoadType())) {
      return options.getLoadType();
    }
    return view.policies()
        .effective(path, LOAD_TYPE)
        .map(
            policy ->
                ConfigKeys.USER_FILE_METADATA_LOAD_TYPE.parse(
                    policy.value(), "policy " + policy.origin()))
        .map(type -> LoadType.valueOf(type.name()))
        .orElse(
            isSet(options.getDefaultLoadType()) ? options.getDefaultLoadType() : defaultLoadType);
  }

  private static boolean isSet(LoadType type) {
    return type != LoadType.LOAD_TYPE_DEFAULT && type != LoadType.UNRECOGNIZED;
  }
}
