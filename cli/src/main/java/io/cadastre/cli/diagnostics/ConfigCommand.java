package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({ConfigShowCommand.class})
@Command(name = "config", description = "Inspect the configuration of the running masters.")
public final class ConfigCommand extends CommandGroup {}
