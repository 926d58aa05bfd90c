package io.cadastre.cli.fs;

import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Answer;
import io.cadastre.client.Page;
import io.cadastre.client.Served;
import io.cadastre.core.api.proto.CountResult;

/** Warns, once each, that a result is incomplete, may be stale, or shows more than one state. */
final class Staleness {
  private final Output output;
  private boolean said;
  private boolean saidResumed;
  private boolean saidPartial;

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

  void look(String path, Answer<CountResult> count) {
    look(count.served());
    if (count.value().getPartial() && !saidPartial) {
      saidPartial = true;
      output.note(
          "Warning: totals may lack what is not loaded, for example below " + output.name(path));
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
