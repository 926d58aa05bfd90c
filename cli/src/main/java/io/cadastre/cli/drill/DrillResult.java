package io.cadastre.cli.drill;

import java.util.List;
import java.util.OptionalLong;

/**
 * What a drill has found.
 *
 * @param reason the verdict in whole sentences
 * @param replicas the verdict of the comparison of the masters' states, or NOT_COMPARED
 * @param warnings what the drill could not check or has tolerated, a sentence each
 * @param remaining what the operator must still do, a sentence each
 */
record DrillResult(
    Verdict verdict,
    String reason,
    String clusterId,
    List<String> masters,
    String directory,
    List<Round> rounds,
    Timeline timeline,
    long durationMillis,
    Violations violations,
    String replicas,
    List<MountLookup> mountLookups,
    List<String> warnings,
    List<String> remaining) {
  static final String NOT_COMPARED = "NOT_COMPARED";

  long longestWritePause() {
    return rounds.stream().mapToLong(Round::writePauseMillis).max().orElse(0);
  }

  long longestReadPause() {
    return rounds.stream().mapToLong(Round::readPauseMillis).max().orElse(0);
  }

  /** Empty if there was no fault, or a master has not returned. */
  OptionalLong longestReturn() {
    return rounds.stream().allMatch(round -> round.returnMillis().isPresent())
        ? rounds.stream().mapToLong(round -> round.returnMillis().getAsLong()).max()
        : OptionalLong.empty();
  }
}
