package io.cadastre.server.namespace.through;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.Exclusions;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.transaction.KnownMarkers;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange.OutcomeUnknownException;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One change's way to its store: checks the leader's lease right before each request that changes
 * something, gives each request the store's own deadline, and remembers whether anything has
 * changed, so that a failure is told for what it is. Used by one thread.
 */
final class FencedStore {
  /** How long a step starts new requests, unless the store's deadline is short. */
  private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A step leaves most of its deadline to the last requests that it starts. */
  private static final int STEPS_PER_DEADLINE = 8;

  private final MountedFileSystems mounted;
  private final NameStates names;
  private final UnderFileSystem store;
  private final StoreCall call;
  private final LastEntries lastEntries;
  private boolean changed;

  FencedStore(MountedFileSystems mounted, MountPoint mount, StoreCall call) {
    this.mounted = mounted;
    this.names = NameStates.of(mount);
    UnderFileSystem own = mounted.of(mount).store();
    this.store = call.user().isEmpty() ? own : own.impersonating(call.user());
    this.call = call;
    this.lastEntries = new LastEntries(this, mount);
  }

  UnderFileSystem raw() {
    return store;
  }

  StoreCall call() {
    return call;
  }

  KnownMarkers markers() {
    return call.leadership().markers();
  }

  /** The deadline of a request that changes nothing, which ends when the caller stops waiting. */
  StoreDeadline readDeadline() {
    return mounted.deadline(call.callerDeadlineNanos());
  }

  StoreLookup status(String path) {
    return store.status(path, readDeadline());
  }

  /**
   * The entries that exist at these paths.
   *
   * @throws MetadataException STORE_UNAVAILABLE
   */
  Map<String, UfsStatus> statuses(List<String> paths) {
    try {
      return paths.isEmpty() ? Map.of() : store.statuses(paths, readDeadline());
    } catch (UfsException e) {
      throw unreadable(new StoreLookup.Unknown(e.getMessage(), e));
    }
  }

  UfsListing list(String path, String startAfter) {
    return store.list(path, startAfter, deadline());
  }

  StoreDeadline deadline() {
    return mounted.deadline();
  }

  UfsStatus createDirectory(String path, UfsAttributes attributes) {
    return change(deadline -> store.createDirectory(path, attributes, deadline));
  }

  void createDirectories(List<String> paths) {
    send(deadline -> store.createDirectories(paths, deadline));
  }

  /**
   * Writes the marker of a mkdir.
   *
   * @param lasting whether the marker stays beside the directory's files
   */
  void createMarker(String path, long directoryId, boolean lasting) {
    // The directory may get its marker although the request fails.
    markers().set(directoryId, KnownMarkers.State.POSSIBLE);
    if (lasting) {
      send(deadline -> store.createLastingMarker(path, deadline));
    } else {
      send(deadline -> store.createMarker(path, deadline));
    }
    markers().set(directoryId, lasting ? KnownMarkers.State.LASTING : KnownMarkers.State.WRITTEN);
  }

  /** Gives a directory a marker, unless it has one. That is no visible change. */
  void keepDirectory(String path) {
    keep(() -> send(deadline -> store.keepDirectory(path, deadline)));
  }

  /** As {@link #keepDirectory(String)}, for the mkdir of a known directory. */
  void keepDirectory(String path, long directoryId, boolean lasting) {
    if (!markers().is(directoryId, KnownMarkers.State.WRITTEN)
        && !markers().is(directoryId, KnownMarkers.State.LASTING)) {
      keep(() -> createMarker(path, directoryId, lasting));
    }
  }

  private void keep(Runnable createMarker) {
    boolean before = changed;
    try {
      createMarker.run();
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.EXISTS) {
        throw e;
      }
    }
    changed = before;
  }

  void deleteMarkers(List<String> paths) {
    send(deadline -> store.deleteMarkers(paths, deadline));
  }

  void deleteFiles(Map<String, String> fingerprints) {
    lastEntries.keepParents(fingerprints.keySet());
    send(deadline -> store.deleteFiles(fingerprints, deadline));
    lastEntries.restoreSharedParents(fingerprints.keySet());
  }

  void delete(String path, String fingerprint) {
    lastEntries.keepParents(Set.of(path));
    send(deadline -> store.delete(path, fingerprint, deadline));
    lastEntries.restoreSharedParents(Set.of(path));
  }

  void deleteRecursive(String path) {
    lastEntries.keepParents(Set.of(path));
    send(deadline -> store.deleteRecursive(path, deadline));
    lastEntries.restoreSharedParents(Set.of(path));
  }

  UfsStatus rename(String source, String destination, String fingerprint) {
    return move(
        source, destination, deadline -> store.rename(source, destination, fingerprint, deadline));
  }

  UfsStatus replace(String source, String destination, String fingerprint, String replaced) {
    return move(
        source,
        destination,
        deadline -> store.replace(source, destination, fingerprint, replaced, deadline));
  }

  private UfsStatus move(
      String source, String destination, Function<StoreDeadline, UfsStatus> request) {
    lastEntries.keepParents(leaving(source, destination));
    UfsStatus moved = change(request);
    lastEntries.restoreSharedParents(leaving(source, destination));
    return moved;
  }

  /** The source, unless its parent also holds the destination. */
  private static Set<String> leaving(String source, String destination) {
    return UfsPath.isPrefix(UfsPath.parent(source), UfsPath.parent(destination))
        ? Set.of()
        : Set.of(source);
  }

  boolean isHalfRenamed(OpenIntent rename) {
    return store.isHalfRenamed(rename.getStorePaths(0), rename.getStorePaths(1), deadline());
  }

  /** Returns a new {@link UfsStep#proceed()}, which checks the lease. */
  BooleanSupplier stepLimit() {
    return new StepLimit();
  }

  UfsStep.Result step(UfsStep step) {
    if (step.action() == UfsStep.Action.PREPARE) {
      lastEntries.keepParents(leaving(step.path(), step.destination()));
    } else if (step.action() == UfsStep.Action.DELETE && step.position().isEmpty()) {
      lastEntries.keepParents(Set.of(step.path()));
    }
    UfsStep.Result result = change(deadline -> store.step(step, deadline));
    if (result.finished() && step.action() == UfsStep.Action.DELETE) {
      lastEntries.restoreSharedParents(Set.of(step.path()));
    } else if (result.finished() && step.action() == UfsStep.Action.DELETE_ORIGINALS) {
      lastEntries.restoreSharedParents(leaving(step.path(), step.destination()));
    }
    return result;
  }

  /** When a step that starts now stops sending requests, by {@link System#nanoTime()}. */
  long endOfStep() {
    return System.nanoTime()
        + Math.min(STEP_NANOS, deadline().remainingNanos() / STEPS_PER_DEADLINE);
  }

  /**
   * Ends a step when the lease or its time is over. The time starts with the first request that
   * changes something, so a step advances however long its listing took.
   */
  private final class StepLimit implements BooleanSupplier {
    private boolean started;
    private long endNanos;

    @Override
    public boolean getAsBoolean() {
      boolean first = !started;
      if (first) {
        started = true;
        endNanos = endOfStep();
      }
      return (first || System.nanoTime() - endNanos < 0) && call.mayChange();
    }
  }

  UfsStatus setAttributes(String path, UfsAttributes attributes) {
    return change(deadline -> store.setAttributes(path, attributes, deadline));
  }

  private void send(Consumer<StoreDeadline> request) {
    change(deadline -> {
      request.accept(deadline);
      return true;
    });
  }

  private <T> T change(Function<StoreDeadline, T> request) {
    if (call.user().isEmpty() && store.supportsImpersonation()) {
      throw failure(
          new MetadataException(
              ErrorCode.UNSUPPORTED,
              "This mount changes its store as the caller, whom the intent of an older release does not name"));
    }
    // The request has its own deadline, not the caller's: completing it is better than settling it.
    // It starts before the lease check, so that a pause between the two cannot extend it.
    StoreDeadline deadline = mounted.deadline();
    try {
      call.checkMayChange();
    } catch (MetadataException e) {
      throw failure(e);
    }
    try {
      T answer = request.apply(deadline);
      changed = true;
      return answer;
    } catch (UfsException e) {
      if (!e.kind().changedNothing()) {
        throw new OutcomeUnknownException(
            e.getMessage(), e.inFlight() ? deadline.atNanos() : System.nanoTime(), e);
      }
      throw e;
    }
  }

  /** Whether all that was changed was taken back. */
  void takenBack() {
    changed = false;
  }

  /** What to throw for a request that the store refused, or that was not sent. */
  RuntimeException failure(MetadataException error) {
    return changed
        ? new OutcomeUnknownException(
            "the change was only partly applied: " + error.getMessage(), System.nanoTime(), error)
        : error;
  }

  /** As above, told as the store told it. */
  RuntimeException failure(UfsException e) {
    return failure(error(e));
  }

  static MetadataException error(UfsException e) {
    // A retryable denial is an expired token, which the client's next attempt may not meet.
    boolean passing = e.kind() == UfsException.Kind.DENIED && e.retryable();
    ErrorCode code = passing ? ErrorCode.STORE_UNAVAILABLE : e.errorCode();
    return new MetadataException(code, e.getMessage(), e);
  }

  static MetadataException outOfSync(String text, Object path) {
    return stale(ErrorCode.OUT_OF_SYNC, text, path);
  }

  static MetadataException changedInStore(Object path) {
    return stale(ErrorCode.INODE_CHANGED, "The store's entry has changed", path);
  }

  /**
   * A refusal because the store differs from the namespace at or above a path. The leader syncs
   * that path before it responds, or plans the change again.
   */
  static MetadataException stale(ErrorCode code, String text, Object path) {
    return new MetadataException(code, text + "; check the path, and try again: " + path)
        .with("path", path)
        .with(ErrorInfos.STALE, path);
  }

  /** A path that was loaded before its exclusion keeps its row until the next sync. */
  boolean excludes(String path) {
    return names.excludes(path);
  }

  /** Says why the namespace lacks a path that the store has. */
  String describeUnknown(String path) {
    return path + " " + (excludes(path) ? Exclusions.REASON : "is not in the namespace");
  }

  static MetadataException unknownToNamespace(Object path) {
    return stale(
        ErrorCode.ALREADY_EXISTS,
        "The store has an entry there that is not in the namespace",
        path);
  }

  static MetadataException notEmptyInStore(Object path, MountPoint mount) {
    String text = "The directory in the store has entries that are not in the namespace";
    Optional<String> excluded = mount.option(MountOption.EXCLUDE);
    if (excluded.isEmpty()) {
      return stale(ErrorCode.NOT_EMPTY, text, path);
    }
    return new MetadataException(
            ErrorCode.NOT_EMPTY,
            text
                + ". No sync loads the names that the mount excludes ("
                + excluded.get()
                + "), so delete those in the store. A sync loads any others: "
                + path)
        .with("path", path)
        .with(ErrorInfos.EXCLUDED, excluded.get())
        .with(ErrorInfos.STALE, path);
  }

  static MetadataException unreadable(StoreLookup.Unknown unknown) {
    return new MetadataException(
        ErrorCode.STORE_UNAVAILABLE, "The store cannot be read: " + unknown.reason());
  }
}
