package io.cadastre.cli.fs;

import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Page;
import io.cadastre.client.Served;

/** Warns, once each, that a result is incomplete, may be stale, or shows more than one state. */
final class Staleness {
  private final Output output;
  private boolean said;
  private boolean saidResumed;

  Staleness(Output output) {
    this.output = output;
  }

  void look(Page page) {
    look(page.served());
    if (page.newerView() && !saidResumed) {
      saidResumed = true;
      output.note(
          "Warning: the listing was interrupted, and continues on a newer state. Entries that"
              + " were created, deleted or renamed meanwhile may or may not appear.");
    }
  }

  void look(Served served) {
    if (served.skippedEntries() > 0) {
      output.reportSkipped(served);
    } else if (!said && !served.staleReason().isEmpty()) {
      said = true;
      output.note(
          "Warning: this result may be stale: " + ListingFormat.printable(served.staleReason()));
    }
  }
}
