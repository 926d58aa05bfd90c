package io.cadastre.engines;

import java.util.List;
import java.util.Optional;

/**
 * One thing that a user does with an engine.
 *
 * @param expected the right result, for a job in which Cadastre promises more than a bare store;
 *     otherwise the bare store's result is the right one
 * @param atStorePath whether the job runs on the mount whose path equals its path in the store
 */
record Job(String name, Body body, Optional<List<String>> expected, boolean atStorePath) {
  /** A job with these words in its name must call {@link Place#killLeader} while it writes. */
  static final String LEADER_KILL = "leader kill";

  interface Body {
    /** Returns what the job observed, without times, random names or the place's own URL. */
    List<String> run(Place place) throws Exception;
  }

  Job(String name, Body body) {
    this(name, body, Optional.empty(), false);
  }

  Job expecting(List<String> result) {
    return new Job(name, body, Optional.of(result), atStorePath);
  }

  Job onMountAtStorePath() {
    return new Job(name, body, expected, true);
  }

  boolean killsLeader() {
    return name.contains(LEADER_KILL);
  }
}
