package io.cadastre.cli;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.base.CliEnvironment;
import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.GlobalOptions;
import io.cadastre.cli.base.JournalTools;
import io.cadastre.cli.base.Subcommands;
import io.cadastre.cli.base.Version;
import io.cadastre.cli.crosscluster.CrossClusterCommand;
import io.cadastre.cli.diagnostics.ConfigCommand;
import io.cadastre.cli.diagnostics.DebugCommand;
import io.cadastre.cli.diagnostics.LogLevelCommand;
import io.cadastre.cli.drill.DrillCommand;
import io.cadastre.cli.fs.FsCommand;
import io.cadastre.cli.gateway.GatewayCommand;
import io.cadastre.cli.journal.JournalCommand;
import io.cadastre.cli.local.LocalCommand;
import io.cadastre.cli.master.MasterCommand;
import io.cadastre.cli.master.ReportCommand;
import io.cadastre.cli.pathconf.PathConfCommand;
import io.cadastre.cli.quorum.HealthCommand;
import io.cadastre.cli.quorum.QuorumCommand;
import io.cadastre.cli.readonly.ReadOnlyCommand;
import io.cadastre.cli.security.SecurityCommand;
import io.cadastre.cli.top.TopCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root of all commands. {@link CommandLines} builds the parser for it. */
@Subcommands({
  FsCommand.class,
  PathConfCommand.class,
  QuorumCommand.class,
  CrossClusterCommand.class,
  JournalCommand.class,
  LocalCommand.class,
  MasterCommand.class,
  GatewayCommand.class,
  SecurityCommand.class,
  ReadOnlyCommand.class,
  ReportCommand.class,
  TopCommand.class,
  HealthCommand.class,
  DrillCommand.class,
  ConfigCommand.class,
  LogLevelCommand.class,
  DebugCommand.class,
  VersionCommand.class,
  CompletionCommand.class
})
@Command(
    name = "cadastre",
    description = "A replicated metadata cluster over S3, HDFS and file systems.",
    versionProvider = Version.class)
final class CadastreCommand extends CommandGroup implements CliContext.Holder {
  @Mixin private final GlobalOptions options = new GlobalOptions();

  /** The output format. Text always includes all columns. */
  enum Format {
    JSON,
    TEXT,
    WIDE
  }

  @Option(
      names = "-o",
      scope = ScopeType.INHERIT,
      paramLabel = "FORMAT",
      order = 105,
      description = "Output format: json (same as --json) or text. wide is an alias of text.")
  private Format format = Format.TEXT;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      order = 108,
      description = "Show the version. Must come before any command.")
  private boolean version;

  private final CliEnvironment environment;
  private final JournalTools journalTools;

  CadastreCommand(CliEnvironment environment, JournalTools journalTools) {
    this.environment = environment;
    this.journalTools = journalTools;
  }

  @Override
  public CliContext context() {
    return new CliContext(
        options, environment, journalTools, options.json() || format == Format.JSON);
  }
}
