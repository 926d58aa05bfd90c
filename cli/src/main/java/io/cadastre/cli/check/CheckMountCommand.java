package io.cadastre.cli.check;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.NamespacePathConverter;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.core.config.BareNumbers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "check-mount",
    description = {
      "Try what a mount needs from its store, such as permissions, listings and events. Every master"
          + " uses the mount's options and its own credentials. Only the leader writes, and only with --test-writes.",
      "Prints one line for each check of the leader, and for each difference on another master. Exits with 1 if a check has failed."
    })
public final class CheckMountCommand extends ClusterCommand {
  @Mixin private CheckOptions checks;

  @Option(
      names = "--policy",
      description = "Print the least IAM policy for an S3 mount as JSON, and run no checks.")
  private boolean policy;

  @Option(names = "--writable", description = "With STORE-URI: check it for a writable mount.")
  private boolean writable;

  @Option(
      names = "--option",
      paramLabel = "NAME=VALUE",
      description = "With STORE-URI: a store option; may be repeated.")
  private Map<String, String> options = Map.of();

  @Parameters(
      paramLabel = "PATH|STORE-URI",
      description = "Absolute path of a mount point, or the URI of a store, mounted or not.")
  private String target;

  private MountCheckRequest request;

  @Override
  protected void check() {
    if (policy && checks.areGiven()) {
      throw CliFailure.usage("--policy runs no checks; remove --test-writes and --test-user");
    }
    request = NamespacePathConverter.isPath(target) ? mount() : store();
  }

  private MountCheckRequest mount() {
    if (writable || !options.isEmpty()) {
      throw CliFailure.usage(
          "A mount is checked with its own settings; to try --writable or --option, pass its"
              + " STORE-URI instead of PATH");
    }
    try {
      return MountCheckRequest.ofMount(new NamespacePathConverter().convert(target).toString());
    } catch (TypeConversionException e) {
      throw CliFailure.usage(e.getMessage());
    }
  }

  private MountCheckRequest store() {
    if (!target.contains(":")) {
      throw CliFailure.usage(
          "'"
              + target
              + "' is neither an absolute path nor a store URI such as s3://bucket/prefix");
    }
    BareNumbers.checkStoreOptions(options);
    return MountCheckRequest.ofStore(
        target, MountOptions.DEFAULT.withWritable(writable).withProperties(options));
  }

  @Override
  protected Optional<Duration> defaultTimeout() {
    return Optional.of(CheckOptions.TIMEOUT);
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    if (!policy) {
      return checks.run(client, request, output(), json());
    }
    output().line(client.checkMount(request.withPolicyOnly(true)).value().getPolicy());
    return ExitCodes.OK;
  }
}
