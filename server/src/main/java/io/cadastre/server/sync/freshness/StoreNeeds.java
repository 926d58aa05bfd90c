package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.mount.InactiveMounts;
import io.cadastre.server.mount.StaleMounts;
import io.cadastre.server.sync.table.TableRule;
import io.cadastre.server.transaction.Caller;
import io.cadastre.server.transaction.PathResolver;
import io.cadastre.server.transaction.Resolution;
import java.util.Optional;

/**
 * Decides what a read needs of the store, from marks and rules. It resolves the path once, and
 * sends no request to a store. Thread-safe.
 */
public final class StoreNeeds {
  private final PathResolver resolver;
  private final SyncRules rules;
  private final TableRule tables;
  private final Caller system;
  private final StaleMounts staleMounts;

  /**
   * An access to a mounted path in one view, with the settings that are in force for it.
   *
   * @param target null if the path lies below a file
   * @param options the caller's, with the interval 0 where {@link TableRule} requires it
   */
  public record Read(
      MountResolution mount,
      NamespacePath path,
      Resolution target,
      SyncDepth depth,
      SyncOptions options,
      long interval) {}

  public StoreNeeds(
      PathResolver resolver, SyncRules rules, Caller system, StaleMounts staleMounts) {
    this.staleMounts = staleMounts;
    this.resolver = resolver;
    this.rules = rules;
    this.tables = new TableRule(resolver.facts());
    this.system = system;
  }

  /** Resolves the path and its settings; empty if it is not on a mount. */
  public Optional<Read> read(
      AppliedView view, NamespacePath path, SyncDepth depth, SyncOptions given) {
    Optional<MountResolution> mount = view.mounts().resolve(path);
    if (mount.isEmpty()) {
      return Optional.empty();
    }
    Resolution target = resolver.resolveMounted(view, path, system).orElse(null);
    SyncOptions options =
        tables.options(
            view, mount.get().mount().path(), path, target, depth == SyncDepth.ALL, given);
    return Optional.of(
        new Read(mount.get(), path, target, depth, options, rules.interval(view, path, options)));
  }

  /**
   * What a read needs.
   *
   * @param read from the same view
   * @param absent what stores were found not to have; null if that is not to be believed
   */
  public StoreNeed of(
      AppliedView view, Read read, Freshness freshness, AbsentPathCache absent, long nowMillis) {
    MountResolution mount = read.mount();
    Resolution target = read.target();
    boolean known = target != null && target.exists();
    SyncDepth depth = known && !target.isDirectory() ? SyncDepth.SELF : read.depth();
    Freshness.Covering covering = Freshness.NEVER;
    PathState state = null;
    if (target != null) {
      covering = freshness.covering(view, target, mount.mount().path(), depth);
      state = new PathState(view.stateIndex(), mount, target, covering);
    }
    LoadType type = rules.loadType(view, read.path(), read.options());
    Optional<Boolean> needed =
        SyncRules.needed(read.interval(), covering, known, depth, type, nowMillis);
    boolean asked =
        needed.isPresent()
            && absent != null
            && target != null
            && !known
            && read.interval() != 0
            && type != LoadType.ALWAYS
            && absent.covers(
                view, target, mount.mount(), covering.since(), read.interval(), nowMillis);
    boolean loaded = known && (depth == SyncDepth.SELF || covering.exists());
    if (mount.mount().inactive()) {
      String condition = InactiveMounts.condition(mount.mount());
      return new StoreNeed(false, false, StoreNeed.Scope.INVALID, true, condition, state);
    }
    // ALWAYS lists every directory anyway, so it cannot leave out what is not invalid.
    boolean listsAll = type == LoadType.ALWAYS && depth != SyncDepth.SELF;
    return needed.isEmpty() || asked
        ? new StoreNeed(false, false, StoreNeed.Scope.INVALID, loaded, stale(mount), state)
        : new StoreNeed(
            true,
            needed.get(),
            StoreNeed.Scope.of(
                listsAll || SyncRules.isOld(read.interval(), covering, nowMillis),
                covering.invalid()),
            loaded,
            "",
            state);
  }

  private String stale(MountResolution mount) {
    return mount.mount().guarded()
        ? "GUARDED: " + mount.mount().guardReason()
        : staleMounts.of(mount.mount().mountId());
  }
}
