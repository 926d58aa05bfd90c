package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "cp",
    description = {
      "Copy a file, or several into a directory.",
      "SOURCE and DESTINATION are namespace paths, or file:PATH for a local file. If"
          + " DESTINATION is a directory, the files are copied into it and keep their"
          + " names.",
      CopyCommand.ABOUT_BYTES
    })
public final class CpCommand extends CopyCommand {
  @Mixin private SourcesAndDestination ends;

  @Override
  protected void check() {
    ends.check();
    if (destination().isLocal() && sources().stream().anyMatch(CopyEnd::isLocal)) {
      throw CliFailure.usage(
          "Source and destination are both local files; use the system's `cp` instead");
    }
  }

  @Override
  List<CopyEnd> sources() {
    return ends.sources();
  }

  @Override
  CopyEnd destination() {
    return ends.destination();
  }
}
