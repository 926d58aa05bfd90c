package io.cadastre.cli.base;

import io.cadastre.cli.format.ListingFormat;
import io.cadastre.client.Waiting;
import io.cadastre.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Tells the user, on standard error, that a command waits for a cluster, and until when, or for a
 * sync, rename or delete that is still running.
 *
 * @param timeout how long a call may take
 * @param patience how long all masters may refuse connections; zero: as long as that
 */
record WaitNotice(CliContext context, ClusterAddress address, Duration timeout, Duration patience)
    implements Waiting.Listener {
  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  @Override
  public void noLeaderYet(boolean answered, boolean refused) {
    noLeaderYet(answered, refused, Duration.ZERO);
  }

  @Override
  public void noLeaderYet(boolean answered, boolean refused, Duration searched) {
    boolean shorter = refused && !patience.isZero() && patience.compareTo(timeout) < 0;
    Instant end = Instant.now().plus(shorter ? patience : timeout).minus(searched);
    String text =
        (answered ? "No leader yet" : "No master answers yet")
            + " ("
            + address.where()
            + "); retrying until "
            + SECOND.format(end.atZone(context.environment().zone()))
            + ", press Ctrl-C to stop";
    context.output().note(context.json() ? Json.object().put("notice", text).toString() : text);
  }

  @Override
  public void running(String progress) {
    report(
        "Still running in the store. Ctrl-C stops only the waiting; to stop the change, run"
            + " `cadastre fs cancel PATH`",
        progress);
  }

  @Override
  public void syncing(String progress) {
    report("Still syncing with the store; press Ctrl-C to stop waiting", progress);
  }

  private void report(String notice, String progress) {
    if (context.json()) {
      context.output().note(Json.object().put("progress", progress).toString());
      return;
    }
    context.output().noteOnce(notice);
    context.output().progressAnywhere(ListingFormat.printable(progress));
  }
}
