package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MICROSECONDS;

import java.util.List;
import java.util.function.BooleanSupplier;

/** Faults that are drawn while a run waits for its work. Used by the run's thread. */
final class RandomFaults {
  /** Then the work may end in peace. */
  private static final int MAX_FAULTS_PER_WAIT = 3;

  private final World world;
  private final Faults faults;
  private final Dice dice;
  private final List<Fault.Kind> kinds;

  RandomFaults(World world, Faults faults, Dice dice) {
    this.world = world;
    this.faults = faults;
    this.dice = dice;
    this.kinds = FaultSchedule.kinds(dice);
  }

  /** Sleeps for a random time. */
  void sleepUpTo(int millis) {
    world.scheduler.sleep(MICROSECONDS.toNanos(dice.below(millis * 1_000)));
  }

  /** Starts a fault when the previous one is over. */
  void begin() {
    faults.begin(FaultSchedule.fault(dice, kinds.get(dice.below(kinds.size()))));
    world.observers.read(50);
  }

  /** Ends the leader's term. */
  void failOver() {
    Fault.Kind kind = dice.oneOf(Fault.Kind.STEP_DOWN, Fault.Kind.KILL_LEADER, Fault.Kind.KILL_ALL);
    faults.begin(FaultSchedule.fault(dice, kind));
    faults.settle();
  }

  /** Injects some faults, one after the other, unless the work ends first. */
  void until(BooleanSupplier ended, int maxGapMillis) {
    for (int left = dice.between(1, MAX_FAULTS_PER_WAIT); left > 0; left--) {
      sleepUpTo(maxGapMillis);
      if (ended.getAsBoolean()) {
        return;
      }
      begin();
      faults.settle();
    }
  }

  /** Waits for the last fault, and starts the members that are down. */
  void heal() {
    faults.heal();
  }
}
