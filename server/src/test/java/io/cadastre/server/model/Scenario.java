package io.cadastre.server.model;

import java.util.List;
import java.util.NavigableMap;

/**
 * The steps of one run and the faults between them. Both follow from the seed alone: nothing that a
 * cluster answers goes into it, since what each step does to the namespace is known beforehand.
 *
 * @param operations single operations in all steps
 * @param faults by the number of the step before which they begin
 */
record Scenario(long seed, List<Step> steps, int operations, NavigableMap<Integer, Fault> faults) {
  static final String READ_ONLY = "/ro";
  static final String WRITABLE = "/rw";

  /** Entries that are never removed. */
  static final String KEPT = "kept";

  /** The namespace in which a scenario begins. */
  static Namespace initial() {
    Namespace namespace = new Namespace();
    for (String mount : List.of(READ_ONLY, WRITABLE)) {
      StoreModel store = new StoreModel(mount, mount.equals(WRITABLE));
      namespace.mount(store);
    }
    return namespace;
  }

  /** Draws a scenario of at least so many operations. */
  static Scenario draw(long seed, int operations) {
    return new Drawing(seed).draw(operations);
  }
}
