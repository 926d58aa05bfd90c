package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({DebugBundleCommand.class})
@Command(name = "debug", description = "Collect diagnostic data from the running masters.")
public final class DebugCommand extends CommandGroup {}
