package io.cadastre.cli.quorum;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import io.cadastre.cli.journal.QuorumRecoverCommand;
import picocli.CommandLine.Command;

@Subcommands({
  QuorumInfoCommand.class,
  QuorumWaitCommand.class,
  QuorumTransferCommand.class,
  QuorumAddCommand.class,
  QuorumRemoveCommand.class,
  QuorumReplaceCommand.class,
  QuorumPromoteCommand.class,
  QuorumDemoteCommand.class,
  QuorumCheckUpgradeCommand.class,
  QuorumFinalizeUpgradeCommand.class,
  QuorumRepairTimeCommand.class,
  QuorumRecoverCommand.class
})
@Command(name = "quorum", description = "Inspect and change the members of the cluster.")
public final class QuorumCommand extends CommandGroup {}
