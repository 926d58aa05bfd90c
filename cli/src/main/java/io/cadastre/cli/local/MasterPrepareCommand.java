package io.cadastre.cli.local;

import io.cadastre.cli.base.CliCommand;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.core.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;

@Command(
    name = "prepare",
    description = {
      "Build an archive in lib/ with which `master start` and `local start` are faster.",
      "It is an AOT cache, which also speeds up a master's first listings."
          + " Run it again after an upgrade of Cadastre or Java. It uses no configuration or storage."
    })
public final class MasterPrepareCommand extends CliCommand {
  /** Enough for an AOT cache, and for the build of an image on a busy or emulated machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  @Override
  protected ExitCodes run() throws InterruptedException {
    MasterLauncher launcher = MasterLauncher.ofThisProcess(context().environment());
    ClassArchive archive = ClassArchive.best(launcher.classPath());
    String cause =
        "It needs write access to the installation's lib/, and a Java with class data sharing";
    if (archive.isMissing()) {
      output().note("Running a temporary cluster to build the archive (about a minute)");
      cause = archive.prepare(launcher.logging(), TIMEOUT).orElse(cause);
    }
    Path file = archive.file().filter(Files::isReadable).orElse(null);
    if (file == null) {
      throw CliFailure.usage(
          "Cannot build the archive. " + cause + ". Masters also run without the archive.");
    }
    if (json()) {
      output().json(Json.object().put("archive", file.toString()));
    } else {
      output().line(file.toString());
    }
    return ExitCodes.OK;
  }
}
