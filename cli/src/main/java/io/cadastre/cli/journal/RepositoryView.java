package io.cadastre.cli.journal;

import io.cadastre.cli.base.CliContext;
import io.cadastre.cli.format.TimeText;
import java.util.OptionalLong;
import picocli.CommandLine.Option;

/** The repository of a command that only reads it, and can therefore read its earlier state. */
public final class RepositoryView extends RepositoryPlace {
  @Option(
      names = "--as-of",
      paramLabel = "TIME",
      description =
          "Ignore what was written to the repository after this time, such as 2026-12-17T14:30Z or"
              + " 2d. In a versioned bucket, also read files that were deleted or overwritten.")
  private String asOf;

  @Override
  OptionalLong asOfMillis(CliContext context) {
    return asOf == null
        ? OptionalLong.empty()
        : OptionalLong.of(
            TimeText.parseSince(
                asOf, "--as-of", System.currentTimeMillis(), context.environment().zone()));
  }
}
