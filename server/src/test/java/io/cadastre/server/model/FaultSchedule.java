package io.cadastre.server.model;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * When each fault begins, by the number of the step. A member that was killed is restarted before
 * the next one is killed.
 */
final class FaultSchedule {
  private static final int FIRST_FAULT = 20;
  private static final int MAX_DELAY_MICROS = 10_000;

  /** Up to several election timeouts. */
  private static final int MAX_MILLIS = 1_500;

  private FaultSchedule() {}

  /** Draws the faults of so many steps. */
  static NavigableMap<Integer, Fault> draw(Dice dice, int steps) {
    List<Fault.Kind> kinds = kinds(dice);
    NavigableMap<Integer, Fault> faults = new TreeMap<>();
    faults.put(FIRST_FAULT, fault(dice, Fault.Kind.LATE_ENTRY));
    for (int at = FIRST_FAULT + 5; at < steps; at += dice.between(3, 30)) {
      Fault.Kind kind = kinds.get(dice.below(kinds.size()));
      faults.put(at, fault(dice, kind));
      if (kind == Fault.Kind.KILL_LEADER || kind == Fault.Kind.KILL_FOLLOWER) {
        at += dice.between(1, 20);
        faults.put(at, fault(dice, Fault.Kind.RESTART));
      }
    }
    return faults;
  }

  /**
   * Each seed leaves some kinds out, so the others come often (swarm testing, Groce et al. 2012).
   */
  static List<Fault.Kind> kinds(Dice dice) {
    return Arrays.stream(Fault.Kind.values())
        .filter(kind -> kind != Fault.Kind.RESTART)
        .filter(kind -> kind == Fault.Kind.STEP_DOWN || dice.chance(50))
        .toList();
  }

  static Fault fault(Dice dice, Fault.Kind kind) {
    return new Fault(
        kind,
        dice.below(SimulatedCluster.SIZE),
        dice.below(MAX_DELAY_MICROS),
        dice.between(50, MAX_MILLIS));
  }
}
