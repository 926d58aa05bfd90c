package io.cadastre.cli.xattr;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({
  XattrSetCommand.class,
  XattrGetCommand.class,
  XattrRemoveCommand.class,
  XattrListCommand.class
})
@Command(name = "xattr", description = "Manage extended attributes.")
public final class XattrCommand extends CommandGroup {}
