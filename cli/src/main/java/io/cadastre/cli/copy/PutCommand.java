package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "put",
    aliases = "copyFromLocal",
    description = {
      "Copy a local file into the namespace, or several into a directory.",
      CopyCommand.ABOUT_BYTES
    })
public final class PutCommand extends CopyCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "FILE... PATH",
      hideParamSyntax = true,
      description =
          "Local files (- for standard input), followed by the absolute path of a new"
              + " file or of a directory.")
  private List<String> ends;

  @Override
  protected void check() {
    if (ends.size() < 2) {
      throw CliFailure.usage("Missing required parameter: 'PATH'; expected FILE... PATH");
    }
    sources();
    if (destination().isLocal()) {
      throw CliFailure.usage(
          "Source and destination are both local files; use the system's `cp` instead");
    }
  }

  @Override
  List<CopyEnd> sources() {
    return ends.subList(0, ends.size() - 1).stream()
        .map(text -> CopyEnd.checked(new CopyEnd.LocalConverter(), text))
        .toList();
  }

  @Override
  CopyEnd destination() {
    return CopyEnd.checked(new CopyEnd.Converter(), ends.get(ends.size() - 1));
  }
}
