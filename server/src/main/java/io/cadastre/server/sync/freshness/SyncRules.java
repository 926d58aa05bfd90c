package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.MountFreshness.Basis;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.sync.table.TableRule;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the settings that are in force for a read and below its path: what {@link MountFreshness}
 * has decided, and the rules for tables and uploads. Reads no marks, and sends no request to a
 * store. Thread-safe.
 */
public final class SyncRules {
  /** Every read checks this many leases, however old they are. */
  private static final int FEW_LEASES = 2;

  private static final String LOAD_TYPE = ConfigKeys.USER_FILE_METADATA_LOAD_TYPE.name();

  private final PathResolver resolver;
  private final Caller system;
  private final TableRule tables;
  private final StaleMounts staleMounts;
  private final MountFreshness choices;
  private final ReadPaths readPaths;
  private final Set<Long> caughtUp;

  public SyncRules(Configuration configuration, PathResolver resolver, StaleMounts staleMounts) {
    this.resolver = resolver;
    this.system = Caller.system(configuration.get(ConfigKeys.SECURITY_SUPERUSER));
    this.tables = new TableRule(resolver.facts());
    this.staleMounts = staleMounts;
    this.choices = new MountFreshness(configuration, staleMounts);
    this.readPaths = new ReadPaths();
    this.caughtUp = Set.of();
  }

  private SyncRules(SyncRules rules, Set<Long> caughtUp) {
    this.resolver = rules.resolver;
    this.system = rules.system;
    this.tables = rules.tables;
    this.staleMounts = rules.staleMounts;
    this.choices = rules.choices;
    this.readPaths = rules.readPaths;
    this.caughtUp = caughtUp;
  }

  /**
   * The rules for one read that has passed the barriers of these mounts. Everything that has
   * changed there is invalid by now, so a mark of any age is exact.
   */
  SyncRules caughtUpWith(Set<Long> mountIds) {
    return new SyncRules(this, mountIds);
  }

  public MountFreshness choices() {
    return choices;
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
    long interval = interval(view, mount.mount(), path, options);
    LoadType type = choices.loadType(view, mount.mount(), path, options);
    return new Read(mount, path, target, depth, options, interval, type);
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

  /**
   * The mount points that a listing shows but does not enter, and the directories above mount
   * points. No listing of a parent updates their permissions, so each needs a lookup. One failing
   * store must not fail the listing of all others, so these queries allow a stale result.
   */
  Set<Query> mountHolders(AppliedView view, Query query) {
    NamespacePath top = query.path();
    if (!view.mounts().holdsMountBelow(top)) {
      return Set.of();
    }
    SyncOptions options = query.options().toBuilder().setAllowStale(true).build();
    Set<Query> holders = new LinkedHashSet<>();
    for (MountPoint mount : view.mounts().mountsBelow(top)) {
      int deepest = query.depth() == SyncDepth.ALL ? mount.path().depth() - 1 : top.depth() + 1;
      for (int depth = top.depth() + 1; depth <= deepest; depth++) {
        NamespacePath shown = mount.path().ancestor(depth);
        boolean isEntered = query.depth() == SyncDepth.ALL && view.mounts().isMountPoint(shown);
        if (!isEntered
            && query.window().includes(shown.name())
            && view.mounts().resolve(shown).filter(on -> !on.mount().isBucket()).isPresent()) {
          holders.add(new Query(shown, SyncDepth.SELF, options));
        }
      }
    }
    return holders;
  }

  /** Whether a path can be due while a mark on its parent is fresh. */
  private boolean isStricter(AppliedView view, NamespacePath path, SyncOptions options) {
    long own = interval(view, path, options);
    long above = interval(view, path.parent(), options);
    LoadType type = loadType(view, path, options);
    return MountFreshness.isShorter(own, above)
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
  public List<NamespacePath> neverLoadedBelow(
      AppliedView view, NamespacePath path, SyncOptions options) {
    return policiesBelow(view, path, options)
        .filter(below -> isNeverLoaded(view, below, options))
        .toList();
  }

  boolean isNeverLoaded(AppliedView view, NamespacePath path, SyncOptions options) {
    return loadType(view, path, options) == LoadType.NEVER && interval(view, path, options) < 0;
  }

  /** Whether every read of a path, and of all policies below it, compares it with the store. */
  public boolean isAllExact(AppliedView view, NamespacePath path) {
    return Stream.concat(Stream.of(path), view.policies().under(path).keySet().stream())
        .map(each -> choices.choice(view, each))
        .allMatch(choice -> choice.isExact() && choice.basis() != Basis.BARRIER);
  }

  /** Whether a subtree's mark can be older than its interval although nothing in it is due. */
  boolean hasLongerIntervalBelow(AppliedView view, Read read) {
    return policiesBelow(view, read.path(), read.options())
        .map(below -> interval(view, below, read.options()))
        .anyMatch(below -> MountFreshness.isShorter(read.interval(), below));
  }

  private static Stream<NamespacePath> policiesBelow(
      AppliedView view, NamespacePath path, SyncOptions options) {
    return view.policies().under(path).entrySet().stream()
        .filter(policy ->
            !options.hasIntervalMillis()
                || (!MountFreshness.isSet(options.getLoadType())
                    && policy.getValue().containsKey(LOAD_TYPE)))
        .map(Map.Entry::getKey)
        .filter(below -> !below.equals(path));
  }

  /** Why a mount's known entries may be stale, such as missing events; otherwise empty. */
  public String staleReason(MountPoint mount) {
    return staleMounts.of(mount.mountId());
  }

  /**
   * A query whose permissions are as fresh as its mounts require. A recursive read is authorized by
   * every directory in it, and a comparison of their permissions costs as much as their listings.
   * So where a store has owners, only a superuser can lengthen the interval of such a read.
   */
  public Query withFreshPermissions(AppliedView view, User user, Query query) {
    SyncOptions options = query.options();
    if (user.operator() || query.depth() != SyncDepth.ALL || !hasOwnChoice(options)) {
      return query;
    }
    List<NamespacePath> tops = new ArrayList<>(view.policies().under(query.path()).keySet());
    view.mounts().mountsBelow(query.path()).forEach(mount -> tops.add(mount.path()));
    tops.add(query.path());
    long shortest = MountFreshness.UNLIMITED;
    boolean lengthens = false;
    for (NamespacePath top : tops) {
      Optional<MountResolution> mount = view.mounts().resolve(top);
      if (mount.isPresent()) {
        long asked = interval(view, top, options);
        long allowed =
            mount.get().mount().isBucket() ? asked : choices.permissionsMillis(view, top, asked);
        lengthens |= allowed != asked;
        shortest = MountFreshness.isShorter(allowed, shortest) ? allowed : shortest;
      }
    }
    return lengthens
        ? query.withOptions(options.toBuilder().setIntervalMillis(shortest).build())
        : query;
  }

  /** Whether a call or its client has settings that can change the interval. */
  public static boolean hasOwnChoice(SyncOptions options) {
    return options.hasIntervalMillis()
        || options.hasDefaultIntervalMillis()
        || MountFreshness.isSet(options.getLoadType())
        || MountFreshness.isSet(options.getDefaultLoadType());
  }

  public long interval(AppliedView view, NamespacePath path, SyncOptions options) {
    MountPoint mount = view.mounts().resolve(path).map(MountResolution::mount).orElse(null);
    return interval(view, mount, path, options);
  }

  private long interval(
      AppliedView view, MountPoint mount, NamespacePath path, SyncOptions options) {
    MountFreshness.Choice choice = choices.choice(view, mount, path, options);
    return choice.basis() == Basis.BARRIER && caughtUp.contains(mount.mountId())
        ? MountFreshness.UNLIMITED
        : choice.intervalMillis();
  }

  public LoadType loadType(AppliedView view, NamespacePath path, SyncOptions options) {
    return choices.loadType(view, path, options);
  }

  /** The paths that callers have read on mounts with events. */
  public ReadPaths readPaths() {
    return readPaths;
  }
}
