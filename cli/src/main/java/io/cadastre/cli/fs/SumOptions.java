package io.cadastre.cli.fs;

import io.cadastre.cli.format.SizeText;
import picocli.CommandLine.Option;

/** How `count` and `du` show what they have added up. */
final class SumOptions {
  @Option(names = "-h", description = "Print human-readable sizes, in powers of 1,024.")
  private boolean human;

  @Option(names = "-v", description = "Print a header line.")
  private boolean header;

  @Option(names = "-c", description = "Print a total for all paths at the end.")
  private boolean total;

  String size(long bytes) {
    return SizeText.of(bytes, human);
  }

  /** Whether the line that names the columns is still to be shown; true once. */
  boolean takeHeader() {
    boolean wanted = header;
    header = false;
    return wanted;
  }

  boolean total() {
    return total;
  }
}
