package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.DiagnosticsClient;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.ChangeLogLevelResult;
import io.cadastre.core.api.proto.LoggerLevel;
import io.cadastre.core.api.proto.LoggerLevels;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;

/** Has all masters check a change of log levels, and only then makes it. */
abstract class LogLevelChangeCommand extends EachMasterCommand {
  abstract ChangeLogLevelRequest request();

  /** Refuses, or accepts, a logger that no master has. */
  void unknownLogger(String problem) {
    throw CliFailure.usage(problem);
  }

  /** The levels to print after the change. */
  abstract Predicate<LoggerLevel> shown();

  @Override
  final ExitCodes run(MetadataClient client, MasterSurvey survey) throws InterruptedException {
    DiagnosticsClient diagnostics = client.admin().diagnostics();
    ChangeLogLevelRequest request = request();
    ChangeLogLevelRequest preview = request.toBuilder().setPreview(true).build();
    Collection<ChangeLogLevelResult> previews =
        survey.each(master -> diagnostics.changeLogLevel(master, preview)).values();
    requireAny(survey);
    if (previews.stream().noneMatch(ChangeLogLevelResult::getKnown)) {
      unknownLogger(
          "LOGGER: no master has a logger '"
              + request.getLogger()
              + "'"
              + previews.stream()
                  .map(ChangeLogLevelResult::getSuggestion)
                  .filter(suggestion -> !suggestion.isEmpty())
                  .findFirst()
                  .map(suggestion -> "; did you mean " + suggestion + "?")
                  .orElse("."));
    }
    Map<Master, LoggerLevels> levels =
        survey.each(master -> diagnostics.changeLogLevel(master, request).getLevels());
    requireAny(survey);
    LogLevelsOutput.print(context(), levels, shown());
    return reportFailed(survey);
  }
}
