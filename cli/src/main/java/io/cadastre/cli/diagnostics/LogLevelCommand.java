package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({LogLevelShowCommand.class, LogLevelSetCommand.class, LogLevelResetCommand.class})
@Command(name = "log-level", description = "Show and change the log levels of the running masters.")
public final class LogLevelCommand extends CommandGroup {}
