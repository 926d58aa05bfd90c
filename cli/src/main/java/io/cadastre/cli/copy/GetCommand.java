package io.cadastre.cli.copy;

import io.cadastre.cli.base.NamespacePathConverter;
import io.cadastre.cli.base.ReadingOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "get",
    aliases = "copyToLocal",
    description = {
      "Copy a file to this machine, or several into a directory.",
      CopyCommand.ABOUT_BYTES
    })
public final class GetCommand extends CopyCommand {
  private static final String WORKING_DIRECTORY = "./";

  @Parameters(
      arity = "1..*",
      paramLabel = "PATH... [FILE]",
      hideParamSyntax = true,
      description =
          "Absolute paths, followed by a new local file or a local directory. A single"
              + " path is copied to the working directory.")
  private List<String> ends;

  @Mixin private ReadingOptions reading;

  @Override
  protected void check() {
    sources();
    destination();
  }

  @Override
  List<CopyEnd> sources() {
    return ends.subList(0, Math.max(1, ends.size() - 1)).stream()
        .map(text -> CopyEnd.of(CopyEnd.checked(new NamespacePathConverter(), text)))
        .toList();
  }

  @Override
  CopyEnd destination() {
    String text = ends.size() == 1 ? WORKING_DIRECTORY : ends.get(ends.size() - 1);
    return CopyEnd.checked(new CopyEnd.LocalConverter(), text);
  }
}
