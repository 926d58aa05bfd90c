package io.cadastre.cli.journal;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({
  JournalVerifyCommand.class,
  JournalCheckpointCommand.class,
  JournalDumpCommand.class,
  JournalStatCommand.class,
  JournalFormatCommand.class,
  JournalBackupCommand.class,
  JournalBackupsCommand.class,
  JournalCopyCommand.class,
  JournalHistoryCommand.class,
  JournalRestoreCommand.class,
  JournalUndoCommand.class,
  JournalPruneCommand.class
})
@Command(
    name = "journal",
    description =
        "Back up, restore, verify and inspect the journal of a running cluster or a"
            + " stopped master.")
public final class JournalCommand extends CommandGroup {}
