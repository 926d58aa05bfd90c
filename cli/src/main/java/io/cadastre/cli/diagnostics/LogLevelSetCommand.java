package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.LoggerLevel;
import io.cadastre.core.config.DurationType;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "set",
    description = {
      "Change a log level until it expires, is reset, or the master restarts.",
      "The audit log cannot be changed. DEBUG and TRACE are limited to io.cadastre and"
          + " org.apache.ratis, because other libraries log credentials at those levels."
    })
public final class LogLevelSetCommand extends LogLevelChangeCommand {
  private static final String DEFAULT_LOGGER = "io.cadastre";

  @Parameters(
      arity = "1..2",
      paramLabel = "[LOGGER] LEVEL",
      hideParamSyntax = true,
      description =
          "A class or package (default: io.cadastre), and OFF, ERROR, WARN, INFO, DEBUG or"
              + " TRACE.")
  private List<String> words;

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      description = "Reset the level after this time, such as 10m.")
  private String duration;

  @Option(
      names = "--force",
      description = "Accept a logger that no master has yet, such as that of an unused store.")
  private boolean force;

  private long durationMillis;

  @Override
  protected void check() {
    if (words.size() > 2 || words.stream().anyMatch(String::isBlank)) {
      throw CliFailure.usage("Expected [LOGGER] LEVEL, such as: io.cadastre.server.sync DEBUG");
    }
    if (duration != null) {
      durationMillis = DurationType.read(duration, "--for").toMillis();
      if (durationMillis < 1) {
        throw CliFailure.usage(
            "--for: got '" + duration + "'; expected a positive duration, such as 10m");
      }
    }
  }

  @Override
  ChangeLogLevelRequest request() {
    return ChangeLogLevelRequest.newBuilder()
        .setLogger(words.size() == 1 ? DEFAULT_LOGGER : words.get(0))
        .setLevel(words.get(words.size() - 1))
        .setDurationMillis(durationMillis)
        .build();
  }

  @Override
  void unknownLogger(String problem) {
    if (!force) {
      super.unknownLogger(problem + " If its class is not loaded yet, add --force.");
    }
  }

  @Override
  Predicate<LoggerLevel> shown() {
    return LoggerLevel::getChanged;
  }
}
