package io.cadastre.core.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A setting in force on a master, and where it comes from.
 *
 * @param key a configuration key, or {@code machine.*} for a resource that defaults follow
 * @param normalized equal for equal values, such as 60s and 1m
 * @param origin the resources, the file and line, or the variable; empty for other sources
 * @param perMaster whether masters of one cluster may have different values
 */
public record EffectiveSetting(
    String key, String value, String normalized, Source source, String origin, boolean perMaster) {
  /** Where a value comes from. */
  public enum Source {
    DEFAULT,
    MACHINE,
    FILE,
    COMMAND_LINE,
    ENVIRONMENT
  }

  /** The keys that describe a master's identity or its host. */
  private static final Set<ConfigKey<?>> PER_MASTER =
      Set.of(
          ConfigKeys.MASTER_NAME,
          ConfigKeys.MASTER_BIND_ADDRESS,
          ConfigKeys.MASTER_STORAGE_DIR,
          ConfigKeys.LEADER_PREFERENCE,
          ConfigKeys.TLS_CERTIFICATE,
          ConfigKeys.TLS_KEY,
          ConfigKeys.TLS_CA,
          ConfigKeys.OIDC_CA,
          ConfigKeys.UFS_PLUGINS_DIR,
          ConfigKeys.HTTP_HOSTS);

  /**
   * The machine's resources, and then every key that a master reads.
   *
   * @param redact removes secrets from a value, or from one NAME=VALUE of a list of options
   */
  public static List<EffectiveSetting> allOf(
      Configuration configuration, UnaryOperator<String> redact) {
    List<EffectiveSetting> all = new ArrayList<>(resources(configuration.machine()));
    for (ConfigKey<?> key : ConfigKeys.all()) {
      if (key.scopes().contains(ConfigScope.MASTER)) {
        all.add(of(configuration, key, redact));
      }
    }
    return all;
  }

  private static List<EffectiveSetting> resources(Machine machine) {
    String memory = MachineReport.size(machine.memoryBytes());
    return List.of(
        resource("cores", Integer.toString(machine.cores())),
        machine.isLimitedByVariable()
            ? new EffectiveSetting(
                "machine.memory", memory, memory, Source.ENVIRONMENT, Machine.MEMORY_VARIABLE, true)
            : resource("memory", memory),
        resource("heap", MachineReport.size(machine.heapBytes())),
        resource("open.files", Long.toString(machine.openFiles())),
        resource("disk", MachineReport.size(machine.diskBytes())),
        resource("log.disk", MachineReport.size(machine.logDiskBytes())));
  }

  private static EffectiveSetting resource(String name, String value) {
    return new EffectiveSetting("machine." + name, value, value, Source.MACHINE, "", true);
  }

  private static EffectiveSetting of(
      Configuration configuration, ConfigKey<?> key, UnaryOperator<String> redact) {
    Object parsed = configuration.get(key);
    Object value = parsed instanceof Optional<?> optional ? orEmpty(optional) : parsed;
    String normalized = key.shown(normalized(value, redact));
    // A relative path says too little, and options are redacted one by one.
    String shown =
        value instanceof Path || value instanceof Map
            ? normalized
            : redact.apply(configuration.shown(key));
    Source source = source(configuration, key);
    String origin =
        switch (source) {
          case FILE -> redact.apply(configuration.origin(key));
          case MACHINE -> key.machineDefault().orElseThrow().basis();
          default -> "";
        };
    boolean perMaster = source == Source.MACHINE || PER_MASTER.contains(key);
    return new EffectiveSetting(key.name(), shown, normalized, source, origin, perMaster);
  }

  private static Object orEmpty(Optional<?> optional) {
    return optional.isPresent() ? optional.get() : "";
  }

  private static Source source(Configuration configuration, ConfigKey<?> key) {
    if (configuration.isSet(key)) {
      return configuration.origin(key).equals("-D") ? Source.COMMAND_LINE : Source.FILE;
    }
    return key.machineDefault().isPresent() ? Source.MACHINE : Source.DEFAULT;
  }

  /** The order of a list has no meaning in any key. */
  private static String normalized(Object value, UnaryOperator<String> redact) {
    if (value instanceof ClusterMembers members) {
      return normalized(members.all(), redact);
    }
    if (value instanceof Map<?, ?> options) {
      return normalized(options.entrySet(), redact);
    }
    if (value instanceof Collection<?> items) {
      return items.stream()
          .map(item -> redact.apply(item.toString()))
          .sorted()
          .collect(Collectors.joining(","));
    }
    return redact.apply(value.toString());
  }
}
