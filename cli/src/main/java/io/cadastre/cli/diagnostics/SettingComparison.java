package io.cadastre.cli.diagnostics;

import io.cadastre.core.api.proto.MasterSetting;
import io.cadastre.core.api.proto.MasterSettings;
import io.cadastre.core.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One key's values on several masters.
 *
 * @param values by the name of the master; a master of another release may lack the key
 */
record SettingComparison(String key, Map<String, MasterSetting> values) {
  /** How the values compare. */
  enum Agreement {
    SAME,
    /** They differ because they describe a master or its machine. */
    PER_MASTER,
    DIFFERENT
  }

  /** All keys, sorted by name. */
  static List<SettingComparison> of(Map<Master, MasterSettings> masters) {
    Map<String, Map<String, MasterSetting>> byKey = new TreeMap<>();
    masters.forEach((master, settings) -> {
      for (MasterSetting setting : settings.getSettingsList()) {
        byKey
            .computeIfAbsent(setting.getKey(), key -> new LinkedHashMap<>())
            .put(master.name(), setting);
      }
    });
    return byKey.entrySet().stream()
        .map(entry -> new SettingComparison(entry.getKey(), entry.getValue()))
        .toList();
  }

  Agreement agreement() {
    if (values.values().stream().map(MasterSetting::getNormalized).distinct().count() == 1) {
      return Agreement.SAME;
    }
    return values.values().stream().allMatch(MasterSetting::getPerMaster)
        ? Agreement.PER_MASTER
        : Agreement.DIFFERENT;
  }

  /** A setting's source, for people. */
  static String source(MasterSetting setting) {
    String origin = setting.getOrigin();
    return switch (setting.getSource()) {
      case "DEFAULT" -> "default";
      case "MACHINE" -> origin.isEmpty() ? "machine" : "default from " + origin;
      case "COMMAND_LINE" -> "-D";
      case "ENVIRONMENT" -> "$" + origin;
      default -> origin;
    };
  }

  Json json() {
    return Json.object()
        .put("type", "setting")
        .put("key", key)
        .put("agreement", agreement())
        .putAll(
            "masters",
            values.entrySet(),
            value ->
                Json.object()
                    .put("master", value.getKey())
                    .put("value", value.getValue().getValue())
                    .put("source", value.getValue().getSource())
                    .put("origin", value.getValue().getOrigin()));
  }
}
