package io.cadastre.cli.copy;

import io.cadastre.cli.base.CliFailure;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The parameters of `mv` and `cp`: the last one is the destination. */
final class SourcesAndDestination {
  @Parameters(
      arity = "1..*",
      paramLabel = "SOURCE... DESTINATION",
      hideParamSyntax = true,
      converter = CopyEnd.Converter.class,
      description = "Absolute paths; the last one is the destination.")
  private List<CopyEnd> ends;

  void check() {
    if (ends.size() < 2) {
      throw CliFailure.usage(
          "Missing required parameter: 'DESTINATION'; expected SOURCE... DESTINATION");
    }
  }

  List<CopyEnd> sources() {
    return ends.subList(0, ends.size() - 1);
  }

  CopyEnd destination() {
    return ends.get(ends.size() - 1);
  }
}
