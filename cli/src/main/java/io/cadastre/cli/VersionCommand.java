package io.cadastre.cli;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Version;
import io.cadastre.core.json.Json;
import io.cadastre.core.version.Build;
import picocli.CommandLine.Command;

@Command(name = "version", description = "Show the version and commit of the command-line tool.")
final class VersionCommand extends CliCommand {
  @Override
  protected ExitCodes run() {
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("version", Build.VERSION)
                  .put("commit", Build.COMMIT)
                  .put("java", System.getProperty("java.version")));
    } else {
      output().line(Version.line());
    }
    return ExitCodes.OK;
  }
}
