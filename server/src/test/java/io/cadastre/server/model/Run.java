package io.cadastre.server.model;

import java.util.Map;
import java.util.Optional;

/** One simulated run on a cluster of its own. */
interface Run extends AutoCloseable {
  /** Runs to the end, and returns the first failure. */
  Optional<Throwable> run();

  Invariants invariants();

  History history();

  /** How many faults of each kind were injected. */
  Map<Fault.Kind, Integer> faults();

  @Override
  void close();
}
