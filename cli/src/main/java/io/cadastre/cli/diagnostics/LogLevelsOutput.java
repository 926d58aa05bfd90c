package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.format.Table;
import io.cadastre.cli.format.TimeText;
import io.cadastre.core.api.proto.LoggerLevel;
import io.cadastre.core.api.proto.LoggerLevels;
import io.cadastre.core.json.Json;
import java.util.Map;
import java.util.function.Predicate;

/** Prints the log levels of masters, as a table or as JSON. Stateless. */
final class LogLevelsOutput {
  private LogLevelsOutput() {}

  static void print(
      CliContext context, Map<Master, LoggerLevels> masters, Predicate<LoggerLevel> shown) {
    Table table = new Table("MASTER", "LOGGER", "LEVEL", "SOURCE");
    masters.forEach((master, levels) -> {
      for (LoggerLevel level : levels.getLoggersList().stream().filter(shown).toList()) {
        if (context.json()) {
          context.output().json(json(master, level));
        } else {
          table.row(master.name(), level.getLogger(), level.getLevel(), source(level));
        }
      }
    });
    if (!context.json()) {
      table.lines().forEach(context.output()::line);
    }
  }

  private static String source(LoggerLevel level) {
    if (!level.getChanged()) {
      return "configured";
    }
    return level.hasRemainingMillis()
        ? "changed, expires in " + TimeText.elapsed(level.getRemainingMillis())
        : "changed, until reset or restart";
  }

  static Json json(Master master, LoggerLevel level) {
    return Json.object()
        .put("type", "level")
        .put("master", master.name())
        .put("logger", level.getLogger())
        .put("level", level.getLevel())
        .put("changed", level.getChanged())
        .put("remainingMillis", level.hasRemainingMillis() ? level.getRemainingMillis() : null);
  }
}
