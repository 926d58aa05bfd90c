package io.cadastre.server.model;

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
import io.cadastre.ufs.spi.UfsPath;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Changes a {@link SharedStore} through its mounts, one call at a time. It chooses paths by what
 * the store has, so it also moves directories that no mount has loaded. Used by one thread.
 */
final class MountWriter {
  private final World world;
  private final SharedStore store;
  private final Dice dice;
  private final Runnable pause;
  private final boolean uploads;

  /**
   * @param pause runs between the steps of an upload
   */
  MountWriter(World world, SharedStore store, Dice dice, Runnable pause) {
    this.world = world;
    this.store = store;
    this.dice = dice;
    this.pause = pause;
    this.uploads = store.bucket && dice.chance(40);
  }

  /** Performs one random action. */
  void act(Mount mount) {
    String directory = store.paths.directory();
    String any = dice.chance(70) ? directory : store.paths.file();
    if (uploads && dice.chance(40)) {
      upload(mount, store.paths.file());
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
      alternative(path, this::isFree).ifPresent(destination -> rename(mount, path, destination));
    }
  }

  private void moveHere(Mount mount, String path) {
    alternative(path, other -> !store.value(other).isAbsent())
        .ifPresent(source -> rename(mount, source, path));
  }

  private boolean isFree(String path) {
    return store.value(path).isAbsent() && store.value(UfsPath.parent(path)).isDirectory();
  }

  private Optional<String> alternative(String path, Predicate<String> wanted) {
    List<String> found = TablePaths.alternatives(path).stream().filter(wanted).toList();
    return found.isEmpty() ? Optional.empty() : Optional.of(dice.from(found));
  }

  private void rename(Mount mount, String source, String destination) {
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

  /** The key is due from the create on, so its mount must show the object without a complete. */
  private void upload(Mount mount, String path) {
    CreateFile.Builder create =
        CreateFile.newBuilder().setPath(mount.resolve(path)).setParents(true).setOverwrite(true);
    if (!call(
        mount, Call.create(path), CallRequest.newBuilder().setCreateFile(create), List.of())) {
      return;
    }
    pause.run();
    if (!store.canCreate(path)) {
      return;
    }
    StoreChange written = store.change("upload", () -> store.write(path));
    mount.oracle().announce(written);
    pause.run();
    if (dice.chance(60)) {
      CompleteFile.Builder complete =
          CompleteFile.newBuilder().setPath(mount.resolve(path)).setOverwrite(true);
      call(
          mount,
          Call.create(path),
          CallRequest.newBuilder().setCompleteFile(complete),
          List.of(written));
    }
  }

  /** Returns whether the call succeeded. */
  private boolean call(
      Mount mount, Call call, CallRequest.Builder request, List<StoreChange> earlier) {
    String what = request.toString().replaceAll("\\s+", " ").trim();
    world.history.note(what);
    store.begin(mount, call, earlier);
    OwnCalls calls = mount.site().calls();
    OwnCalls.Answer answer = calls.settle(calls.identified(request));
    world.history.note(what + ": " + answer.text());
    ErrorCode code = answer.refusal().orElse(null);
    world.invariants.check(
        Invariant.ANSWERS,
        code == null || code.fault() != ErrorCode.Fault.BUG,
        what + ": " + answer.text());
    store.end(
        code == null ? Outcome.DONE : World.isPassing(code) ? Outcome.UNKNOWN : Outcome.REFUSED,
        answer.stateIndex());
    return code == null;
  }
}
