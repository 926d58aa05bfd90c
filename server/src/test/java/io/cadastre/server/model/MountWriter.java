package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.CreateFile;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Rename;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.model.FreshnessOracle.Call;
import io.cadastre.server.model.FreshnessOracle.Outcome;
import io.cadastre.server.model.FreshnessOracle.StoreChange;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.SharedStore.Mount;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Changes a {@link SharedStore} through its mounts. It chooses paths by what the store has, so it
 * also moves directories that no mount has loaded. Used by one thread.
 */
final class MountWriter {
  /** Too short for a cluster to report its peer as unreachable. */
  private static final long CUT_NANOS = MILLISECONDS.toNanos(300);

  private final World world;
  private final SharedStore store;
  private final Dice dice;
  private final Runnable pause;
  private final Optional<PeerCluster> peer;
  private final long leaseNanos;
  private final boolean uploads;

  /** Uploads whose object has not reached the store yet, and whose writer will never commit. */
  private final List<Upload> abandoned = new ArrayList<>();

  private boolean overlapsCalls = true;

  /** An upload that has begun, and whose lease lasts at least until this time. */
  private record Upload(Mount mount, String path, long leasedUntilNanos) {}

  /**
   * @param pause runs between the steps of an upload
   * @param leaseNanos the TTL of a write lease
   */
  MountWriter(
      World world,
      SharedStore store,
      Dice dice,
      Runnable pause,
      Optional<PeerCluster> peer,
      long leaseNanos) {
    this.world = world;
    this.store = store;
    this.dice = dice;
    this.pause = pause;
    this.peer = peer;
    this.leaseNanos = leaseNanos;
    this.uploads = store.bucket && dice.chance(40);
  }

  /** A fault can repeat a request, and then nothing shows which of two open calls has sent it. */
  void expectFaults() {
    overlapsCalls = false;
  }

  /** Performs one random action. */
  void act(Mount mount) {
    String directory = store.paths.directory();
    String any = dice.chance(70) ? directory : store.paths.file();
    if (!abandoned.isEmpty() && dice.chance(30)) {
      writeObject(abandoned.remove(dice.below(abandoned.size())));
    }
    if (uploads && dice.chance(40)) {
      upload(mount, store.paths.file());
      return;
    }
    if (store.mounts.size() > 1 && dice.chance(15)) {
      renameBeforeNotification(mount, directory);
      return;
    }
    switch (dice.below(8)) {
      case 0 -> delete(mount, any);
      case 1 -> {
        if (store.value(directory).isAbsent()) {
          makeDirectory(mount, directory);
        }
        delete(mount, directory);
      }
      case 2 -> makeDirectory(mount, directory);
      case 3 -> moveAway(mount, any);
      case 4 -> moveHere(mount, any);
      default -> swap(mount, any);
    }
  }

  private void swap(Mount mount, String path) {
    Optional<String> next = alternative(path, other -> !store.value(other).isAbsent());
    moveAway(mount, path);
    next.ifPresent(source -> rename(mount, source, path));
  }

  private void moveAway(Mount mount, String path) {
    if (!store.value(path).isAbsent()) {
      oneOf(store.freePlacesFor(path)).ifPresent(destination -> rename(mount, path, destination));
    }
  }

  /**
   * Changes a directory through another mount, and moves it before this mount has heard of that.
   */
  private void renameBeforeNotification(Mount mount, String directory) {
    Mount other = dice.from(store.mounts.stream().filter(each -> !each.equals(mount)).toList());
    if (!store.value(directory).isDirectory() || store.freePlacesFor(directory).isEmpty()) {
      return;
    }
    if (!other.site().equals(mount.site())) {
      peer.orElseThrow().cutOff(CUT_NANOS);
      changeOneEntry(other, directory);
      moveAway(mount, directory);
    } else if (overlapsCalls) {
      AtomicBoolean moved = new AtomicBoolean();
      CompletableFuture<Void> stored = store.holdNextResponse(moved::get);
      CompletableFuture<Void> change =
          CompletableFuture.runAsync(() -> changeOneEntry(other, directory));
      CompletableFuture.anyOf(stored, change).join();
      if (stored.isDone()) {
        moveAway(mount, directory);
      }
      moved.set(true);
      change.join();
    }
  }

  /** Makes a change that takes one request to the store. */
  private void changeOneEntry(Mount mount, String directory) {
    Optional<String> free =
        oneOf(
            TablePaths.directories(directory).stream()
                .filter(path -> store.value(path).isAbsent())
                .toList());
    if (free.isPresent() && dice.chance(50)) {
      makeDirectory(mount, free.get());
    } else {
      oneOf(
              TablePaths.files(directory).stream()
                  .filter(path -> store.value(path).isFile())
                  .toList())
          .ifPresent(file -> delete(mount, file));
    }
  }

  private void moveHere(Mount mount, String path) {
    alternative(path, other -> !store.value(other).isAbsent())
        .ifPresent(source -> rename(mount, source, path));
  }

  private Optional<String> alternative(String path, Predicate<String> wanted) {
    return oneOf(TablePaths.alternatives(path).stream().filter(wanted).toList());
  }

  private Optional<String> oneOf(List<String> paths) {
    return paths.isEmpty() ? Optional.empty() : Optional.of(dice.from(paths));
  }

  void rename(Mount mount, String source, String destination) {
    Rename.Builder rename =
        Rename.newBuilder()
            .setSource(mount.resolve(source))
            .setDestination(mount.resolve(destination))
            .setOverwrite(store.value(source).isFile());
    call(
        mount,
        Call.rename(source, destination),
        CallRequest.newBuilder().setRename(rename),
        List.of());
  }

  private void makeDirectory(Mount mount, String path) {
    CreateDirectory.Builder create =
        CreateDirectory.newBuilder().setPath(mount.resolve(path)).setParents(true);
    call(mount, Call.create(path), CallRequest.newBuilder().setCreateDirectory(create), List.of());
  }

  private void delete(Mount mount, String path) {
    Delete.Builder delete =
        Delete.newBuilder()
            .setPath(mount.resolve(path))
            .setRecursive(true)
            .setUnchecked(dice.chance(70));
    call(mount, Call.delete(path), CallRequest.newBuilder().setDelete(delete), List.of());
  }

  /** The writer may die before its upload, during it, or before its commit. */
  private void upload(Mount mount, String path) {
    Upload upload = new Upload(mount, path, world.scheduler.now() + leaseNanos);
    // A commit ends the lease of its path, even that of another client.
    abandoned.removeIf(earlier -> earlier.path().equals(path));
    CreateFile.Builder create =
        CreateFile.newBuilder().setPath(mount.resolve(path)).setParents(true).setOverwrite(true);
    if (!call(
        mount, Call.create(path), CallRequest.newBuilder().setCreateFile(create), List.of())) {
      return;
    }
    if (dice.chance(25)) {
      abandoned.add(upload);
      return;
    }
    pause.run();
    Optional<StoreChange> written = writeObject(upload);
    pause.run();
    if (written.isPresent() && dice.chance(60)) {
      CompleteFile.Builder complete =
          CompleteFile.newBuilder().setPath(mount.resolve(path)).setOverwrite(true);
      call(
          mount,
          Call.create(path),
          CallRequest.newBuilder().setCompleteFile(complete),
          List.of(written.get()));
    }
  }

  /**
   * A leased key is due, so its mount must show the object without a commit. The directories above
   * the key are not due, even if the upload has created them again.
   */
  private Optional<StoreChange> writeObject(Upload upload) {
    if (!store.canCreate(upload.path())) {
      return Optional.empty();
    }
    StoreChange written = store.change("upload", () -> store.write(upload.path()));
    if (world.scheduler.now() < upload.leasedUntilNanos()) {
      Map<String, StoreValue> key = Map.of(upload.path(), store.value(upload.path()));
      upload.mount().oracle().announce(new StoreChange(written.number(), key, false));
    }
    return Optional.of(written);
  }

  /** Returns whether the call succeeded. */
  private boolean call(
      Mount mount, Call call, CallRequest.Builder request, List<StoreChange> earlier) {
    if (store.innerMountOf(mount).filter(inner -> call.touches(inner.point)).isPresent()) {
      return false;
    }
    String what = request.toString().replaceAll("\\s+", " ").trim();
    world.history.note(what);
    store.begin(mount, call, earlier);
    Optional<Consumer<Outcome>> policies =
        call.removed.map(source ->
            mount
                .site()
                .policies()
                .beginMove(mount.resolve(source), call.created.map(mount::resolve)));
    OwnCalls calls = mount.site().calls();
    OwnCalls.Answer answer = calls.settle(calls.identified(request));
    world.history.note(what + ": " + answer.text());
    ErrorCode code = answer.refusal().orElse(null);
    world.invariants.check(
        Invariant.ANSWERS,
        code == null || code.fault() != ErrorCode.Fault.BUG,
        what + ": " + answer.text());
    Outcome outcome =
        code == null ? Outcome.DONE : World.isPassing(code) ? Outcome.UNKNOWN : Outcome.REFUSED;
    policies.ifPresent(move -> move.accept(outcome));
    store.end(mount, outcome, answer.stateIndex());
    return code == null;
  }
}
