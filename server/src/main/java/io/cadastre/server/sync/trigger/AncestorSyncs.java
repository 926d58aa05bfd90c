package io.cadastre.server.sync.trigger;

import io.cadastre.core.api.proto.ComparedDirectory;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.sync.freshness.ComparedDirectories;
import io.cadastre.server.sync.freshness.ComparedDirectories.Comparison;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.DueAncestors;
import io.cadastre.server.sync.freshness.DueAncestors.Ancestor;
import io.cadastre.server.sync.freshness.DueAncestors.Way;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.queue.SharedRuns;
import io.cadastre.server.sync.queue.SyncMemory;
import io.cadastre.server.sync.queue.SyncQueue;
import io.cadastre.server.sync.queue.SyncRequest;
import io.cadastre.server.sync.run.SyncContext.How;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Compares the permissions of the {@link DueAncestors} of a request. The leader sends the lookups,
 * and reports its comparisons to the followers that request a sync. Thread-safe.
 */
public final class AncestorSyncs {
  private final ComparedDirectories compared = new ComparedDirectories();
  private final DueAncestors ancestors = new DueAncestors(compared);
  private final SyncQueue queue;
  private final SyncMemory memory;
  private final SyncRules rules;
  private final Predicate<MountPoint> storeHasOwners;

  public AncestorSyncs(MountedFileSystems stores, SyncQueue queue, SyncMemory memory) {
    this.queue = queue;
    this.memory = memory;
    this.rules = memory.rules();
    this.storeHasOwners = mount -> mayHaveOwners(stores, mount);
  }

  /** If the store cannot be opened, the comparison reports that. */
  private static boolean mayHaveOwners(MountedFileSystems stores, MountPoint mount) {
    try {
      return stores.of(mount).store().supportsOwnership();
    } catch (MetadataException e) {
      return true;
    }
  }

  /**
   * The due directories that authorize a read: those above its path, and a listed directory that
   * the caller's own interval leaves as it is.
   *
   * @param leadership null on a follower
   */
  public List<Ancestor> ofRead(
      Leadership leadership, User user, AppliedView view, Verdict verdict, Query query, long now) {
    // Only a superuser has the share of an operator.
    if (user.operator() || verdict.state() == null) {
      return List.of();
    }
    Read read = verdict.state().read();
    SyncOptions given = query.options();
    // The log of a table is always due, but its ancestors are not.
    long asked =
        read.options().equals(given) ? read.interval() : rules.interval(view, read.path(), given);
    long interval =
        SyncRules.hasOwnChoice(given)
            ? rules.choices().permissionsMillis(view, read.path(), asked)
            : asked;
    boolean withTarget = interval != asked && read.depth() != SyncDepth.SELF;
    List<DirectoryEntry> directories =
        read.target() == null || withTarget
            ? directories(view, read.path())
            : read.target().directories();
    Way way = new Way(read.mount().mount(), read.path(), directories, interval);
    return due(leadership, view, way, now);
  }

  /** The due directories above a path, and the path itself. */
  public List<Ancestor> ofChange(Leadership leadership, NamespacePath path, SyncOptions given) {
    try (AppliedView view = leadership.view()) {
      Optional<MountResolution> mount = view.mounts().resolve(path);
      if (mount.isEmpty()) {
        return List.of();
      }
      long interval =
          rules.choices().permissionsMillis(view, path, rules.interval(view, path, given));
      Way way = new Way(mount.get().mount(), path, directories(view, path), interval);
      return due(leadership, view, way, leadership.clock().millis());
    }
  }

  /** The nearest ancestor of a path whose parent is missing, if that ancestor is due. */
  public List<Ancestor> ofMissingParent(
      Leadership leadership, NamespacePath path, SyncOptions given) {
    int nearest;
    try (AppliedView view = leadership.view()) {
      nearest = directories(view, path).size() - 1;
    }
    return nearest >= path.depth() - 1
        ? List.of()
        : ofChange(leadership, path, given).stream()
            .filter(ancestor -> ancestor.path().depth() == nearest)
            .toList();
  }

  /** A follower opens no store. It learns from the leader that one has no owners. */
  private List<Ancestor> due(Leadership leadership, AppliedView view, Way way, long now) {
    return ancestors.find(
        view,
        way,
        memory.freshness(leadership),
        leadership == null ? mount -> true : storeHasOwners,
        now);
  }

  /** The known directories from the root down to a path, which may be one of them. */
  private List<DirectoryEntry> directories(AppliedView view, NamespacePath path) {
    Optional<Resolution> resolved = rules.resolve(view, path);
    if (resolved.isEmpty()) {
      return directories(view, path.parent());
    }
    Resolution found = resolved.get();
    if (!found.isDirectory()) {
      return found.directories();
    }
    List<DirectoryEntry> all = new ArrayList<>(found.directories());
    all.add(new DirectoryEntry(found.id(), InodeAccess.of(found.body()), view.stateIndex()));
    return all;
  }

  /** Starts or joins one run for each directory. They run concurrently. */
  public CompletableFuture<List<SyncProgress>> compare(
      Leadership leadership, User user, List<Ancestor> due, SharedRuns.Wait wait) {
    List<CompletableFuture<SyncProgress>> all =
        due.stream()
            .map(ancestor ->
                queue.share(
                    leadership,
                    user,
                    new SharedRuns.Key(
                        ancestor.mount().mountId(), ancestor.path(), SyncDepth.SELF, null),
                    wait,
                    callers -> request(ancestor, callers)))
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(unused -> all.stream().map(CompletableFuture::join).toList());
  }

  private SyncRequest request(Ancestor ancestor, SharedRuns.Wait callers) {
    How how = How.accessing(callers.untilNanos());
    return new SyncRequest(
        ancestor.mount(),
        ancestor.path(),
        SyncDepth.SELF,
        how,
        Demand.EVERYTHING,
        run -> run.comparePermissions(compared));
  }

  /** On the leader: the comparisons of the directories on the way to a path. */
  public List<ComparedDirectory> report(AppliedView view, NamespacePath path) {
    List<ComparedDirectory> report = new ArrayList<>();
    for (DirectoryEntry directory : directories(view, path)) {
      Comparison last = compared.get(directory.id());
      if (last != null && (!last.hasOwners() || last.access().equals(directory.access()))) {
        report.add(
            ComparedDirectory.newBuilder()
                .setDirectoryId(directory.id())
                .setClusterMillis(last.millis())
                .setStateIndex(last.index())
                .setWithoutOwners(!last.hasOwners())
                .build());
      }
    }
    return report;
  }

  /**
   * On a follower: remembers the leader's {@link #report}.
   *
   * @param view at least as new as the leader's was
   */
  public void learn(AppliedView view, NamespacePath path, List<ComparedDirectory> report) {
    for (DirectoryEntry directory : directories(view, path)) {
      for (ComparedDirectory one : report) {
        if (one.getDirectoryId() == directory.id()) {
          InodeAccess access = one.getWithoutOwners() ? null : directory.access();
          compared.put(
              new Comparison(directory.id(), access, one.getClusterMillis(), one.getStateIndex()));
        }
      }
    }
  }
}
