package io.cadastre.cli.quorum;

import io.cadastre.core.api.proto.MasterSetting;
import io.cadastre.core.api.proto.MasterSettings;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.MetadataException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the settings of a running master with which this release would not start. */
final class RefusedSettings {
  private static final Set<String> COMPUTED = Set.of("DEFAULT", "MACHINE");

  private RefusedSettings() {}

  /** One sentence for each such setting. */
  static List<String> of(MasterSettings master) {
    return master.getSettingsList().stream()
        .filter(setting -> !COMPUTED.contains(setting.getSource()))
        .flatMap(setting -> problem(setting).stream())
        .toList();
  }

  private static Optional<String> problem(MasterSetting setting) {
    String origin = setting.getOrigin().isEmpty() ? "the command line" : setting.getOrigin();
    Optional<ConfigKey<?>> key = ConfigKeys.byName(setting.getKey());
    if (key.isEmpty()) {
      return Optional.of(setting.getKey() + " no longer exists; remove it from " + origin);
    }
    try {
      // Other values may be redacted.
      if (setting.getValue().matches("\\d+\\p{Alpha}*")) {
        key.get().parse(setting.getValue(), origin);
      }
      return Optional.empty();
    } catch (MetadataException e) {
      return Optional.of(e.getMessage());
    }
  }
}
