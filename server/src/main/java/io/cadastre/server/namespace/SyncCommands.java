package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.DiffRequest;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadMetadataRequest;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.sync.run.DifferenceListener;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.service.ChangeSyncs;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.task.SyncOverview;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/** Runs the syncs that a command starts and follows. Used on the leader; thread-safe. */
public final class SyncCommands {
  private final LeadershipSource leaderships;
  private final PathResolver resolver;
  private final SyncService sync;
  private final SyncOverview overview;

  public SyncCommands(
      LeadershipSource leaderships,
      PathResolver resolver,
      SyncService sync,
      SyncOverview overview) {
    this.leaderships = leaderships;
    this.resolver = resolver;
    this.sync = sync;
    this.overview = overview;
  }

  /**
   * A run whose progress its caller receives.
   *
   * @param termOver whether the run's term of leadership has ended, so that the run must end too
   * @param filter removes the names that the caller may not list from a report
   * @param accessCheck fails once the caller may no longer follow the run; reads the inode store
   */
  public record FollowedLoad(
      Loads.Load load,
      BooleanSupplier termOver,
      UnaryOperator<LoadMetadataProgress.Builder> filter,
      Runnable accessCheck) {
    /** The progress so far, as the caller may see it. */
    public LoadMetadataProgress.Builder report() {
      return filter.apply(load.progress().toProto());
    }
  }

  /**
   * Compares the directories that authorize a load or a comparison. Wait for it before starting
   * one.
   *
   * @param dryRun whether the command must load nothing
   */
  public CompletableFuture<String> prepare(String path, boolean dryRun, Caller caller) {
    Leadership leadership = leaderships.require();
    NamespacePath top = NamespacePath.of(path);
    ChangeSyncs syncs = sync.changes(leadership, caller.share(), SyncContext.How.withoutEnd());
    return dryRun
        ? syncs.beforeAccess(top, SyncOptions.getDefaultInstance())
        : syncs.beforeLoad(top);
  }

  /**
   * Starts the run of `load-metadata`.
   *
   * @throws MetadataException if the caller lacks permission, or the path is not on a mount
   */
  public FollowedLoad loadMetadata(LoadMetadataRequest request, Caller caller, long deadlineNanos) {
    Leadership leadership = leaderships.require();
    NamespacePath path = NamespacePath.of(request.getPath());
    try (AppliedView view = leadership.view()) {
      Resolution top = resolver.resolve(view, path, caller);
      if (request.getDryRun()) {
        checkMayCompare(caller, top, request.getRecursive());
      }
    }
    Loads.Load load =
        sync.loads()
            .load(leadership, path, request.getRecursive(), request.getDryRun(), deadlineNanos);
    overview.follow(leadership, load, request, caller);
    return followed(leadership, load, caller, path, request.getDryRun());
  }

  /**
   * Compares the namespace with a store and changes neither.
   *
   * @param listener receives each difference, on the run's threads
   * @throws MetadataException if the caller lacks permission, or the path is not on a mount
   */
  public FollowedLoad diff(DiffRequest request, Caller caller, DifferenceListener listener) {
    Leadership leadership = leaderships.require();
    NamespacePath path = NamespacePath.of(request.getPath());
    try (AppliedView view = leadership.view()) {
      checkMayCompare(caller, resolver.resolve(view, path, caller), request.getRecursive());
    }
    Loads.Load load = sync.loads().compare(leadership, path, request.getRecursive(), listener);
    return followed(leadership, load, caller, path, true);
  }

  private FollowedLoad followed(
      Leadership leadership, Loads.Load load, Caller caller, NamespacePath path, boolean compares) {
    ResponseFilter filter = new ResponseFilter(leadership::view, resolver);
    return new FollowedLoad(
        load,
        leadership::isClosed,
        filter.reports(caller, path.toString()),
        () -> checkAgain(leadership, caller, path, compares));
  }

  /** A load needs only its caller, because its reports are filtered by the newest permissions. */
  private void checkAgain(
      Leadership leadership, Caller caller, NamespacePath path, boolean compares) {
    caller.checkAgain();
    if (compares && !caller.superuser() && !leadership.isClosed()) {
      try (AppliedView view = leadership.view()) {
        resolver
            .resolveUnlessBelowFile(view, path, caller)
            .filter(Resolution::exists)
            .ifPresent(top -> checkMayCompare(caller, top, false));
      }
    }
  }

  /**
   * A comparison shows the store with the master's permissions. A caller who may list a directory
   * may therefore compare only its entries. Only a superuser may compare deeper levels, or a path
   * that is not loaded and so has no known owner.
   */
  private static void checkMayCompare(Caller caller, Resolution top, boolean recursive) {
    if (recursive || !top.exists()) {
      Permissions.checkSuperuser(
          caller, "sync a whole subtree, or a path that has not been loaded");
    } else if (top.isDirectory()) {
      InodeBody body = top.body();
      Permissions.check(
          caller, top.path(), InodeAccess.of(body), Permissions.READ | Permissions.EXECUTE);
    }
  }
}
