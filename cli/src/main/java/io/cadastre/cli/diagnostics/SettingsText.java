package io.cadastre.cli.diagnostics;

import io.cadastre.cli.diagnostics.SettingComparison.Agreement;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.core.api.proto.MasterSetting;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compared settings as text. The differences come last, where a terminal still shows them. A few
 * values are very long, so the lines are not a table. Stateless.
 */
final class SettingsText {
  private SettingsText() {}

  /**
   * @param masters the names of all masters that were compared
   */
  static List<String> lines(List<SettingComparison> settings, List<String> masters) {
    List<String> lines = new ArrayList<>();
    for (Agreement agreement : Agreement.values()) {
      List<SettingComparison> section =
          settings.stream().filter(setting -> setting.agreement() == agreement).toList();
      if (!section.isEmpty()) {
        lines.add(heading(agreement, masters));
        section.forEach(setting -> add(setting, masters.size(), lines));
      }
    }
    return lines.stream().map(ListingFormat::field).toList();
  }

  private static String heading(Agreement agreement, List<String> masters) {
    return switch (agreement) {
      case SAME ->
          (masters.size() == 1 ? "Settings of " : "Same on ") + String.join(", ", masters) + ":";
      case PER_MASTER -> "Specific to each master:";
      case DIFFERENT -> "Different between masters:";
    };
  }

  private static void add(SettingComparison setting, int masters, List<String> lines) {
    if (setting.agreement() != Agreement.SAME) {
      lines.add("  " + setting.key());
      setting
          .values()
          .forEach((master, value) ->
              lines.add("    " + master + ": " + text(value, SettingComparison.source(value))));
      return;
    }
    Map<String, List<String>> bySource = new LinkedHashMap<>();
    setting
        .values()
        .forEach((master, value) ->
            bySource
                .computeIfAbsent(SettingComparison.source(value), source -> new ArrayList<>())
                .add(master));
    List<String> sources = new ArrayList<>();
    bySource.forEach((source, names) ->
        sources.add(names.size() == masters ? source : String.join(", ", names) + ": " + source));
    MasterSetting first = setting.values().values().iterator().next();
    lines.add("  " + setting.key() + " = " + text(first, String.join("; ", sources)));
  }

  private static String text(MasterSetting setting, String source) {
    return (setting.getValue().isEmpty() ? "\"\"" : setting.getValue()) + "  (" + source + ")";
  }
}
