package io.cadastre.cli.diagnostics;

import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.LoggerLevel;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "reset", description = "Restore the configured log levels, and show all levels.")
public final class LogLevelResetCommand extends LogLevelChangeCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "LOGGER",
      description = "The class or package to reset. Default: all loggers.")
  private String logger = "";

  @Override
  ChangeLogLevelRequest request() {
    return ChangeLogLevelRequest.newBuilder().setLogger(logger).build();
  }

  @Override
  Predicate<LoggerLevel> shown() {
    return level -> true;
  }
}
