package io.cadastre.cli.base;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Finds the names that a command line sets to different values, in any of its NAME=VALUE arguments.
 * The last value wins, so that a script can override its defaults. Stateless.
 */
final class RepeatedNames {
  private RepeatedNames() {}

  /** The warnings show no value, because it may be a secret. */
  static List<String> warnings(CommandSpec command) {
    Map<String, String> values = new HashMap<>();
    Set<String> repeated = new TreeSet<>();
    for (CommandSpec spec = command; spec != null; spec = spec.parent()) {
      for (ArgSpec argument : spec.args().stream().filter(it -> it.typeInfo().isMap()).toList()) {
        String option = argument instanceof OptionSpec named ? named.longestName() + " " : "";
        for (String pair : argument.originalStringValues()) {
          String name = option + pair.split("=", 2)[0];
          if (!values.computeIfAbsent(name, unused -> pair).equals(pair)) {
            repeated.add(name);
          }
        }
      }
    }
    return repeated.stream()
        .map(name ->
            name
                + " is given more than once, and only its last value is used; for a list,"
                + " separate the entries with commas")
        .toList();
  }
}
