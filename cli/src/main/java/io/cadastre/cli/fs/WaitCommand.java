package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.PathPatterns;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Answer;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.StatusJson;
import io.cadastre.core.path.NamespacePath;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "wait",
    description = {
      "Wait until a path exists and is complete, even if another program creates it in the store.",
      "--timeout limits the whole wait, and 0 checks once; by default there is no limit. Exit"
          + " code: 0 if the path exists, 1 if it is still missing at the timeout, and 2 or more"
          + " for an error."
    })
final class WaitCommand extends ClusterCommand {
  @Parameters(paramLabel = "PATH", description = "Absolute path, without wildcards.")
  private NamespacePath path;

  @Option(names = "--literal", description = "Accept * and ? as part of the name.")
  private boolean literal;

  @Override
  protected boolean timeoutLimitsRequests() {
    return false;
  }

  @Override
  protected void check() {
    if (!literal && PathPatterns.isPattern(path.toString())) {
      throw CliFailure.usage(
          "`fs wait` does not expand wildcards; pass one path, or add --literal if * or ? is part"
              + " of its name");
    }
  }

  @Override
  protected ExitCodes run(MetadataClient client) {
    Duration timeout = timeoutOr(ChronoUnit.FOREVER.getDuration());
    String name = ListingFormat.printable(path.toString());
    output().progress("Waiting for " + name + "; press Ctrl-C to stop");
    Optional<Answer<FileStatus>> found = client.waitFor(path.toString(), timeout, this::warn);
    output().clearProgress();
    if (found.isEmpty()) {
      throw new MetadataException(
          ErrorCode.NOT_FOUND, "Timed out: " + name + " does not exist, or is incomplete");
    }
    new Staleness(output()).look(found.get().served());
    if (json()) {
      output().json(StatusJson.of(found.get().value(), path.toString()));
    }
    return ExitCodes.OK;
  }

  private void warn(MetadataException error) {
    output().warn("a check failed with " + error.code() + "; the wait continues");
  }
}
