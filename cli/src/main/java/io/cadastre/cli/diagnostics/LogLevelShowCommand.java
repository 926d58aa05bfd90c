package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.LoggerLevels;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
    name = "show",
    description = {
      "Show the loggers that have a level of their own, and which levels were changed.",
      "Every other logger inherits the level of the nearest package above it."
    })
public final class LogLevelShowCommand extends EachMasterCommand {
  @Override
  ExitCodes run(MetadataClient client, MasterSurvey survey) throws InterruptedException {
    Map<Master, LoggerLevels> levels = survey.each(client.admin().diagnostics()::logLevels);
    requireAny(survey);
    LogLevelsOutput.print(context(), levels, level -> true);
    return reportFailed(survey);
  }
}
