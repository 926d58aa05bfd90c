package io.cadastre.cli.feed;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({FeedCreateCommand.class, FeedListCommand.class, FeedRemoveCommand.class})
@Command(name = "feed", description = "Manage change feeds, which `fs watch` reads.")
public final class FeedCommand extends CommandGroup {}
