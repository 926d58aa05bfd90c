package io.cadastre.server.model;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Unmount;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.SharedStore.Mount;
import io.cadastre.ufs.spi.UfsPath;

/**
 * Another store that is mounted on a directory of a {@link SharedStore}'s mount, and hides that
 * directory until it is unmounted. Used by simulated threads.
 */
final class InnerMount {
  private enum State {
    MOUNTED,
    UNMOUNTING,
    UNMOUNTED
  }

  final Mount outer;

  /** The mount point, relative to the outer mount. */
  final String point;

  final SharedStore store;
  private final World world;
  private State state = State.MOUNTED;

  /** Mounts the store, or throws if the namespace knows entries below the point. */
  InnerMount(World world, Mount outer, String point, SharedStore store) {
    this.world = world;
    this.outer = outer;
    this.point = point;
    this.store = store;
    store.mount(outer.site(), outer.resolve(point));
    world.history.note("mounted at " + outer.resolve(point) + ": " + store);
  }

  Mount mount() {
    return store.mounts.get(0);
  }

  /** Whether every response so far has come from a state with this mount. */
  boolean isMounted() {
    return state == State.MOUNTED;
  }

  /** Whether every request from now on meets a state without this mount. */
  boolean isUnmounted() {
    return state == State.UNMOUNTED;
  }

  /** Whether a path of the outer mount is at or below the mount point. */
  boolean hides(String path) {
    return UfsPath.isPrefix(point, path);
  }

  /** Whether a path stays a directory, whatever its store has. */
  boolean isAbove(String path) {
    return !hides(path) && UfsPath.isPrefix(path, point);
  }

  /** The path in the inner store. */
  String relative(String path) {
    return path.equals(point) ? "" : path.substring(point.length() + 1);
  }

  void unmount() {
    state = State.UNMOUNTING;
    String what = "unmount " + mount().point();
    world.history.note(what);
    OwnCalls calls = outer.site().calls();
    Unmount.Builder unmount = Unmount.newBuilder().setPath(mount().point());
    OwnCalls.Answer answer =
        calls.settle(calls.identified(CallRequest.newBuilder().setUnmount(unmount)));
    world.history.note(what + ": " + answer.text());
    world.invariants.check(
        Invariant.ANSWERS, answer.refusal().isEmpty(), what + ": " + answer.text());
    state = State.UNMOUNTED;
  }
}
