package io.cadastre.server.model;

import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.Rename;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.testing.StoreOperation;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** One rename or recursive delete of a table of the {@link Bucket}, and its oracle. */
final class LargeChange {
  private final World world;
  private final Bucket bucket;
  private final String source;

  /** Null for a delete. */
  private final String destination;

  private final Map<String, String> before;
  private final Map<String, Long> ids;
  private final int durationMillis;
  private final CompletableFuture<OwnCalls.Answer> answer;

  /** Sends the request; does not wait. */
  LargeChange(World world, Bucket bucket, boolean renames, Dice dice) {
    this.world = world;
    this.bucket = bucket;
    this.source = bucket.someTable();
    this.destination = renames ? bucket.newName() : null;
    this.before = bucket.stored(source);
    this.ids = bucket.ids(source);
    // So that faults meet every phase, and some changes become lengthy.
    Duration latency = Duration.ofMillis(dice.oneOf(0, 10, 30, 150));
    world.storeFaults.slowDown(bucket.store, StoreOperation.RENAME, latency);
    world.storeFaults.slowDown(bucket.store, StoreOperation.DELETE, latency);
    this.durationMillis = (int) (latency.toMillis() + 2) * before.size() * (renames ? 2 : 1);
    CallRequest.Builder change = CallRequest.newBuilder();
    if (renames) {
      change.setRename(Rename.newBuilder().setSource(at(source)).setDestination(at(destination)));
    } else {
      change.setDelete(Delete.newBuilder().setPath(at(source)).setRecursive(true));
    }
    world.history.note("   " + this + ", " + before.size() + " entries");
    CallRequest request = world.own.identified(change);
    this.answer = CompletableFuture.supplyAsync(() -> world.own.settle(request));
  }

  private static String at(String path) {
    return Bucket.MOUNT + "/" + path;
  }

  CompletableFuture<OwnCalls.Answer> answer() {
    return answer;
  }

  /** About how long it takes without faults. */
  int durationMillis() {
    return durationMillis;
  }

  /** Reports its paths as a store's events would, so that the background sync meets it. */
  void announce() {
    bucket.store.events().changed(source, Scope.SUBTREE);
    if (destination != null) {
      bucket.store.events().changed(destination, Scope.SUBTREE);
    }
  }

  void cancel() {
    try {
      world.client.cancelChange(at(source));
      world.history.note("   cancelled");
    } catch (MetadataException e) {
      check(e.code() == ErrorCode.NOT_FOUND, "cannot cancel: " + e.getMessage());
    }
  }

  /** Waits for the response, and compares it with the store and the namespace. */
  void verify() {
    OwnCalls.Answer ended = answer.join();
    world.history.note("   " + ended.text());
    world.storeFaults.reset(bucket.store);
    Map<String, String> left = bucket.stored(source);
    boolean renames = destination != null;
    Map<String, String> arrived = renames ? bucket.stored(destination) : Map.of();
    String sides = ended.text() + "; source " + left + ", destination " + arrived;
    if (ended.refusal().isEmpty()) {
      check(!bucket.store.exists(source) && (!renames || arrived.equals(before)), sides);
      check(!renames || bucket.ids(destination).equals(ids), "the inode ids have changed");
      bucket.checkMirrored(Invariant.LARGE_CHANGES);
    } else if (ended.refusal().get() == ErrorCode.OUTCOME_UNKNOWN) {
      check(ended.isGivenUp(), "it never ended: " + sides);
      check(!renames || left.equals(before) || arrived.equals(before), sides);
    } else {
      check(
          Set.of(ErrorCode.CANCELLED, ErrorCode.STORE_REFUSED, ErrorCode.READ_ONLY)
              .contains(ended.refusal().get()),
          sides);
      check(left.equals(before) && (!renames || !bucket.store.exists(destination)), sides);
      check(bucket.ids(source).equals(ids), "the inode ids have changed");
    }
    // Whatever happened, the next access must show the store.
    world.client.count(
        Bucket.MOUNT, ReadOptions.DEFAULT.withLoadType(LoadType.ONCE).withSyncIntervalMillis(-1));
    bucket.checkMirrored(Invariant.LARGE_CHANGES);
  }

  private void check(boolean holds, String what) {
    world.invariants.check(Invariant.LARGE_CHANGES, holds, this + ": " + what);
  }

  @Override
  public String toString() {
    return destination == null ? "delete " + source : "rename " + source + " to " + destination;
  }
}
