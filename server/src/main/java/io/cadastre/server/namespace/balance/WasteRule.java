package io.cadastre.server.namespace.balance;

import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.config.DurationType;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.ufs.spi.RequestCause;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Decides whether a mount that caches has cost more than it saved, and names the cause and the
 * remedy.
 */
final class WasteRule {
  /** Smaller deficits are noise, such as the periodic check of a bucket. */
  private static final long MIN_DEFICIT = 100;

  private static final int MIN_DEFICIT_PERCENT = 10;

  /**
   * The causes that a setting repeats. Commands and the daily audit are bursts whose benefit comes
   * later.
   */
  private static final List<RequestCause> RECURRING =
      List.of(
          RequestCause.READ,
          RequestCause.OPEN,
          RequestCause.EVENT,
          RequestCause.SCHEDULE,
          RequestCause.CHANGE);

  private WasteRule() {}

  static Optional<String> warning(
      NamespacePath mount, MountRequests requests, Window window, boolean bucket) {
    ToLongFunction<RequestCause> sent =
        cause ->
            cause == RequestCause.CHANGE && !bucket
                ? 0
                : requests.getSentOrDefault(cause.label(), 0);
    long cost = RECURRING.stream().mapToLong(sent).sum();
    if (cost - requests.getSaved()
        < Math.max(MIN_DEFICIT, requests.getSaved() * MIN_DEFICIT_PERCENT / 100)) {
      return Optional.empty();
    }
    RequestCause largest = Collections.max(RECURRING, Comparator.comparingLong(sent));
    return Optional.of(
        String.format(
            Locale.ROOT,
            "In the last %s, %s has cost %,d requests to its store, and saved %,d. %s",
            DurationType.text(window.length().toMillis()),
            mount,
            cost,
            requests.getSaved(),
            advice(largest, ShellWords.quote(mount))));
  }

  private static String advice(RequestCause cause, String mount) {
    return switch (cause) {
      case SCHEDULE ->
          "The main cause is a sync schedule. Lengthen it, or use a sync interval, which costs nothing"
              + " without readers; `cadastre fs sync-status` shows the schedules";
      case OPEN ->
          "The main cause is the Python client's check of each object that it copies or opens. Upgrade"
              + " old clients, and do not set length_check=False";
      case CHANGE ->
          "The main cause is the verification of changes. In Python, write and delete many files with"
              + " one call of `pipe`, `put` or `rm`";
      case EVENT ->
          "The main cause is the background sync of reported changes. Report only the prefixes that"
              + " are read, or use a sync interval instead of events";
      default ->
          "The main cause is reads that find their paths due. Lengthen the sync interval, or use store"
              + " events; see `cadastre path-conf show --effective "
              + mount
              + "` and `cadastre top`";
    };
  }
}
