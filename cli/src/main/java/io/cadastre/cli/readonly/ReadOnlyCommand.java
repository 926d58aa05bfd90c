package io.cadastre.cli.readonly;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({ReadOnlyOnCommand.class, ReadOnlyOffCommand.class, ReadOnlyStatusCommand.class})
@Command(
    name = "read-only",
    description = {
      "Make the whole cluster read-only, or writable again.",
      "The switch survives failovers and restarts. Reads, syncs and backups continue."
    })
public final class ReadOnlyCommand extends CommandGroup {}
