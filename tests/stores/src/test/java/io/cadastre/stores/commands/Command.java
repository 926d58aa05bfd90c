package io.cadastre.stores.commands;

import java.util.ArrayList;
import java.util.List;

/**
 * One copy or move.
 *
 * @param exact whether the destination is the new path even if it is a directory; only for a move
 */
record Command(
    Verb verb, boolean force, boolean exact, List<Operand> sources, Operand destination) {
  enum Verb {
    CP,
    MV,
    GET,
    PUT
  }

  /** The three names that a file of the store has. */
  enum Route {
    MOUNT,
    SECOND_MOUNT,
    LOCAL
  }

  /**
   * @param path relative to the lake's root; in a source on a mount, it may be a pattern
   */
  record Operand(Route route, String path, boolean slash) {}

  List<Operand> operands() {
    List<Operand> all = new ArrayList<>(sources);
    all.add(destination);
    return all;
  }

  /** The GNU command for the expanded sources, to be run in a copy of the lake's root. */
  List<String> inCoreutils(List<String> expanded) {
    List<String> words = new ArrayList<>();
    words.add(verb == Verb.MV ? "mv" : "cp");
    words.add(!force ? "-n" : verb == Verb.MV ? "-f" : "--remove-destination");
    if (exact) {
      words.add("-T");
    }
    words.addAll(expanded);
    words.add(destination.path() + (destination.slash() ? "/" : ""));
    return words;
  }
}
