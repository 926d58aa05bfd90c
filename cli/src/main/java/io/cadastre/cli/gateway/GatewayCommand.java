package io.cadastre.cli.gateway;

import io.cadastre.cli.base.CommandGroup;
import io.cadastre.cli.base.Subcommands;
import picocli.CommandLine.Command;

@Subcommands({GatewayStartCommand.class, GatewayKeyCommand.class})
@Command(name = "gateway", description = "Run an S3 endpoint for the mounted buckets.")
public final class GatewayCommand extends CommandGroup {}
