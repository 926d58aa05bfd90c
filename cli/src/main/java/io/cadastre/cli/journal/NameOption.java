package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliFailure;
import io.cadastre.core.config.ConfigKeys;
import picocli.CommandLine.Option;

/** The name of a master that is to be: named, or that of its configuration file. */
final class NameOption {
  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of the master, as in cadastre.cluster.members. Default:"
              + " cadastre.master.name in the configuration file.")
  private String name;

  /**
   * @throws CliFailure USAGE if neither names one
   */
  String of(CliContext context) {
    if (name != null) {
      return ConfigKeys.MASTER_NAME.parse(name, "--name");
    }
    return StorageOption.configuration(context)
        .orElseThrow(() ->
            CliFailure.usage(
                "Missing master name. Pass --name NAME, or the master's configuration file with"
                    + " --conf FILE."))
        .get(ConfigKeys.MASTER_NAME);
  }
}
