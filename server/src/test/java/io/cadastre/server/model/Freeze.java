package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.ReadOnlyStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.model.Invariants.Invariant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Turns the read-only switch on amid changes and faults, and checks that nothing commits until it
 * is turned off. Used once, by the run's thread.
 */
final class Freeze {
  /** Longer than a request of an earlier leader can take to reach the store. */
  private static final long QUIET_NANOS = SECONDS.toNanos(1);

  private final World world;
  private final Bucket bucket;
  private final RandomFaults faults;
  private final Dice dice;
  private final Map<String, CompletableFuture<OwnCalls.Answer>> mkdirs = new TreeMap<>();

  Freeze(World world, Bucket bucket, RandomFaults faults, Dice dice) {
    this.world = world;
    this.bucket = bucket;
    this.faults = faults;
    this.dice = dice;
  }

  void run() {
    LargeChange large = new LargeChange(world, bucket, dice.chance(60), dice);
    faults.sleepUpTo(large.durationMillis());
    faults.begin();
    for (int i = dice.between(4, 12); i > 0; i--) {
      mkdir(dice.below(10_000));
    }
    faults.sleepUpTo(10);
    ReadOnlyStatus status = world.client.readOnly().turnOn("simulated", waiting -> {}).status();
    long frozenIndex = world.client.exists("/").served().stateIndex();
    world.history.note("   read-only at " + frozenIndex + ", paused " + status.getPausedChanges());

    CompletableFuture<OwnCalls.Answer> late = mkdir(0);
    world.scheduler.sleep(QUIET_NANOS);
    Map<String, String> stored = bucket.stored("");
    faults.failOver();
    faults.until(() -> false, 100);
    check(late.join().refusal().equals(Optional.of(ErrorCode.READ_ONLY)), late.join().text());
    check(world.client.readOnly().status().getOn(), "the switch did not survive a failover");
    world.scheduler.sleep(QUIET_NANOS);
    check(bucket.stored("").equals(stored), "the store has changed");
    long lastIndex = world.client.exists("/").served().stateIndex();
    world.client.readOnly().turnOff();
    faults.heal();

    mkdirs.forEach((path, answer) -> {
      checkOutside(answer.join(), frozenIndex, lastIndex);
      check(
          world.client.exists(path).value() == answer.join().refusal().isEmpty(),
          path + " contradicts its response: " + answer.join().text());
    });
    checkOutside(large.answer().join(), frozenIndex, lastIndex);
    large.verify();
  }

  /** Creates a directory inside or outside the bucket, after a delay; does not wait. */
  private CompletableFuture<OwnCalls.Answer> mkdir(int delayMicros) {
    String path = (dice.chance(50) ? Bucket.MOUNT : "") + "/" + bucket.newName();
    CallRequest request =
        world.own.identified(
            CallRequest.newBuilder()
                .setCreateDirectory(CreateDirectory.newBuilder().setPath(path)));
    CompletableFuture<OwnCalls.Answer> answer =
        CompletableFuture.supplyAsync(() -> {
          world.scheduler.sleep(delayMicros * 1_000L);
          return world.own.settle(request);
        });
    mkdirs.put(path, answer);
    return answer;
  }

  private void checkOutside(OwnCalls.Answer answer, long frozenIndex, long lastIndex) {
    check(
        answer.stateIndex() <= frozenIndex || answer.stateIndex() > lastIndex,
        answer.text() + ", while read-only from " + frozenIndex + " to " + lastIndex);
  }

  private void check(boolean holds, String what) {
    world.invariants.check(Invariant.READ_ONLY, holds, what);
  }
}
