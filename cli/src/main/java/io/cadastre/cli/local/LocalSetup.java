package io.cadastre.cli.local;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.cli.base.PropertiesFile;
import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.config.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Lays out a local cluster's directories, configuration files and storages. */
record LocalSetup(LocalDirectory directory, JournalTools tools) {
  /** What `local` decides itself. */
  private static final Set<String> OWN_KEYS =
      Set.of(
          "cadastre.master.name",
          "cadastre.cluster.members",
          "cadastre.master.storage.dir",
          "cadastre.master.bind.address");

  /**
   * A new cluster: everything but the formatting, which {@link #finish} does.
   *
   * @param secureFor with TLS, for this user; empty: in clear, for everybody on this machine
   */
  LocalState create(LocalState planned, Map<String, String> overrides, Optional<String> secureFor) {
    checkOverrides(overrides, secureFor.isPresent() ? LocalCertificates.planned() : Map.of());
    directory.requireUnused();
    planned.save(directory);
    Map<String, Map<String, String>> secured =
        secureFor
            .map(user -> new LocalCertificates(directory, user).make(planned))
            .orElse(Map.of());
    for (ClusterMember member : planned.members().all()) {
      Map<String, String> values =
          new LinkedHashMap<>(secured.getOrDefault(member.name(), Map.of()));
      values.putAll(overrides);
      writeConfiguration(planned, member, values);
    }
    return finish(planned);
  }

  /** Formats what an interrupted first start has left unformatted. */
  LocalState finish(LocalState state) {
    if (state.formatted()) {
      return state;
    }
    for (ClusterMember member : state.members().all()) {
      MasterDirectory master = directory.master(member.name());
      if (!Files.exists(master.configFile())) {
        writeConfiguration(state, member, Map.of());
      }
      if (tools.identity(master.storage()).isEmpty()) {
        tools.format(master.storage(), member.name(), state.clusterId());
      }
    }
    LocalState formatted = state.asFormatted();
    formatted.save(directory);
    return formatted;
  }

  /** Sets keys in the configuration files of a cluster that is there; other lines stay. */
  void change(LocalState state, Map<String, String> overrides) {
    if (overrides.isEmpty()) {
      return;
    }
    Map<ClusterMember, Map<String, String>> changed = new LinkedHashMap<>();
    for (ClusterMember member : state.members().all()) {
      Map<String, String> there = PropertiesFile.read(directory.master(member.name()).configFile());
      changed.put(member, checkOverrides(overrides, there));
    }
    changed.forEach(this::write);
  }

  private void writeConfiguration(
      LocalState state, ClusterMember member, Map<String, String> overrides) {
    MasterDirectory master = directory.master(member.name());
    try {
      master.create();
    } catch (IOException e) {
      throw CliFailure.local("Cannot create " + master.path() + ": " + e.getMessage(), e);
    }
    Map<String, String> values = new LinkedHashMap<>();
    values.put("cadastre.master.name", member.name());
    values.put("cadastre.cluster.members", state.members().toString());
    values.put("cadastre.master.bind.address", member.host());
    values.put("cadastre.master.storage.dir", literal(master.storage()));
    values.putAll(overrides);
    write(member, values);
  }

  /** As the configuration reads it: a variable or a comment only looks like one here. */
  static String literal(Path path) {
    String text = path.toString();
    boolean needsQuotes = text.contains("$") || text.contains("#") || TypedText.isAmbiguous(text);
    return needsQuotes ? "'" + text + "'" : text;
  }

  private void write(ClusterMember member, Map<String, String> values) {
    PropertiesFile.write(
        directory.master(member.name()).configFile(),
        "Master "
            + member.name()
            + " of a local cluster. `cadastre local start` writes its -D settings here.",
        values);
  }

  /**
   * A wrong key or value is told here, not in the log of a process.
   *
   * @param others what is configured beside them
   * @return both
   */
  private static Map<String, String> checkOverrides(
      Map<String, String> overrides, Map<String, String> others) {
    for (String key : overrides.keySet()) {
      if (OWN_KEYS.contains(key)) {
        throw CliFailure.usage(
            "-D" + key + ": `local start` sets this itself, from --masters, --dir and --base-port");
      }
    }
    Map<String, String> all = new LinkedHashMap<>(others);
    all.putAll(overrides);
    ConfigurationLoader.load(ConfigScope.MASTER, all);
    return all;
  }
}
