package io.cadastre.cli.base;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Served;

/** The refusal of the commands whose output must be complete, unless they get --allow-skipped. */
public final class SkippedEntries {
  private SkippedEntries() {}

  /**
   * @param result what the command prints, as the subject of a sentence
   */
  public static void refuse(Served served, String result) {
    if (served.skippedEntries() > 0) {
      throw new CliFailure(
          ExitCodes.PARTIAL,
          result
              + " would be incomplete: "
              + ListingFormat.printable(served.staleReason())
              + ". Correct the entries in the store and run again with --sync-interval 0, or pass"
              + " --allow-skipped");
    }
  }
}
