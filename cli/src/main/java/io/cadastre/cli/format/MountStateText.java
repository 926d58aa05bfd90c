package io.cadastre.cli.format;

import static io.cadastre.cli.format.SizeText.count;

import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MountBalance;
import io.cadastre.core.api.proto.MountComparisons;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.api.proto.MountRequests;
import io.cadastre.core.api.proto.MountState;
import io.cadastre.core.api.proto.MountTable;
import io.cadastre.core.shell.ShellWords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The state and the balance of mounts, as {@code fs mounts} prints them. */
public final class MountStateText {
  /** A gateway announces itself every 5 seconds. */
  private static final long SILENT_MILLIS = 20_000;

  private MountStateText() {}

  /**
   * What follows the mount on its one line.
   *
   * @param allCounted false if the counts of a master are missing. The leader has nearly all costs,
   *     so the rest could show a loss as a gain
   */
  public static String summary(MountState state, boolean allCounted) {
    List<String> parts = new ArrayList<>(List.of(freshness(state)));
    if (state.hasSize()) {
      parts.add(size(state));
    }
    if (state.hasBalance() && allCounted) {
      parts.add(
          "requests saved "
              + count(state.getBalance().getTotal().getSaved())
              + ", cost "
              + count(state.getBalance().getCost()));
    }
    return String.join("; ", parts);
  }

  /** The indented lines below the mount. */
  public static List<String> details(MountEntry mount, boolean allCounted, long nowMillis) {
    MountState state = mount.getState();
    List<String> lines = new ArrayList<>();
    lines.add(row("sync", freshness(state)));
    if (state.hasComparisons() && allCounted) {
      addComparisons(lines, mount, nowMillis);
    }
    if (state.getSyncedMillis() > 0) {
      lines.add(row("full sync", ago(state.getSyncedMillis(), nowMillis)));
    }
    if (mount.hasEvents()) {
      MountEvents events = mount.getEvents();
      lines.add(
          row(
              "events",
              count(events.getChanges())
                  + " received, "
                  + count(events.getMissed())
                  + " missed"
                  + delivery(events, nowMillis)
                  + (state.hasLagMillis() && !events.getState().equals("failing")
                      ? "; synced with a lag of " + TimeText.elapsed(state.getLagMillis())
                      : "")));
    }
    if (state.hasSize()) {
      lines.add(row("size", size(state)));
    }
    if (state.hasBalance() && allCounted) {
      addBalance(lines, state.getBalance(), nowMillis);
    }
    return lines;
  }

  private static void addComparisons(List<String> lines, MountEntry mount, long nowMillis) {
    MountComparisons comparisons = mount.getState().getComparisons();
    lines.add(
        row(
            "changes",
            count(comparisons.getChanged())
                + " of "
                + counted(comparisons.getTotal(), "comparison")
                + " found an "
                + (mount.hasEvents() ? "unreported " : "")
                + "outside change"
                + period(comparisons.getSinceMillis(), nowMillis)));
    if (mount.getState().getExact() && comparisons.getAvoidableRequests() > 0) {
      lines.add(
          row(
              "a cache",
              "would have saved up to "
                  + counted(comparisons.getAvoidableRequests(), "request")
                  + " for listings and lookups: "
                  + setInterval(mount.getPath(), "1m")));
    }
  }

  /** The reads of a mount, and the period that they cover. */
  public static String served(MountBalance balance, long nowMillis) {
    return counted(balance.getTotal().getListings(), "listing")
        + " and "
        + counted(balance.getTotal().getLookups(), "lookup")
        + period(balance.getSinceMillis(), nowMillis);
  }

  private static String period(long sinceMillis, long nowMillis) {
    return " in the last " + TimeText.elapsed(Math.max(0, nowMillis - sinceMillis));
  }

  private static String delivery(MountEvents events, long nowMillis) {
    return switch (events.getState()) {
      case "unproven" -> "; unproven, because no event has arrived yet";
      case "failing" -> "; FAILING";
      default ->
          events.getDeliveredMillis() == 0
              ? ""
              : "; last event " + ago(events.getDeliveredMillis(), nowMillis);
    };
  }

  private static void addBalance(List<String> lines, MountBalance balance, long nowMillis) {
    MountRequests total = balance.getTotal();
    long net = total.getSaved() - balance.getCost();
    String causes =
        total.getSentMap().entrySet().stream()
            .sorted(
                Map.Entry.<String, Long>comparingByValue()
                    .reversed()
                    .thenComparing(Map.Entry.comparingByKey()))
            .map(cause -> cause.getKey() + " " + count(cause.getValue()))
            .collect(Collectors.joining(", "));
    long sent = total.getSentMap().values().stream().mapToLong(Long::longValue).sum();
    lines.add(row("served", served(balance, nowMillis)));
    lines.add(row("saved", counted(total.getSaved(), "request") + " (estimated)"));
    lines.add(
        row("sent", counted(sent, "request") + (causes.isEmpty() ? "" : " (" + causes + ")")));
    lines.add(
        row(
            "balance",
            net == 0
                ? "as many requests as with the bare store"
                : counted(Math.abs(net), "request")
                    + (net < 0 ? " more" : " fewer")
                    + " than with the bare store"));
    if (!balance.getWarning().isEmpty()) {
      lines.add(row("warning", balance.getWarning()));
    }
  }

  public static String gateway(GatewayInfo gateway, long nowMillis) {
    return "S3 gateway "
        + gateway.getUrl()
        + " for "
        + gateway.getStore()
        + " (user "
        + gateway.getUser()
        + "): "
        + counted(gateway.getRequests(), "request")
        + ", "
        + counted(gateway.getPagesServed(), "page")
        + " served, "
        + count(gateway.getPagesForwarded())
        + " forwarded"
        + (nowMillis - gateway.getSeenMillis() > SILENT_MILLIS
            ? "; last seen " + ago(gateway.getSeenMillis(), nowMillis)
            : "");
  }

  /** Why the balances are left out; empty if they are not. */
  public static Optional<String> gap(MountTable table) {
    if (table.getMissingMastersCount() > 0) {
      return Optional.of(
          "The balances are unknown without the counts of "
              + String.join(", ", table.getMissingMastersList())
              + "; see `cadastre quorum info`");
    }
    return table.getMountsList().stream()
        .filter(mount -> mount.hasState() && !mount.getState().hasBalance())
        .findAny()
        .map(mount ->
            "The balances are left out, because a master responds slowly; try a longer --timeout");
  }

  /** The command that sets the sync interval of a mount. */
  public static String setInterval(String mount, String interval) {
    return ShellWords.join(
        List.of("cadastre", "fs", "update-mount", "--sync-interval", interval, mount));
  }

  private static String freshness(MountState state) {
    return (state.getExact() ? "exact: " : "cached: ")
        + (state.getSourcesCount() == 0
            ? "outside changes need a manual sync"
            : String.join(", ", state.getSourcesList()));
  }

  private static String size(MountState state) {
    long bytes = state.getSize().getBytes();
    return counted(state.getSize().getFiles(), "file")
        + ", "
        + (bytes < 1_024 ? counted(bytes, "byte") : SizeText.human(bytes) + "B")
        + (state.getLoaded() ? " at the last sync" : " loaded so far");
  }

  private static String ago(long millis, long nowMillis) {
    return TimeText.elapsed(Math.max(0, nowMillis - millis)) + " ago";
  }

  private static String counted(long number, String noun) {
    return count(number) + " " + noun + (number == 1 ? "" : "s");
  }

  private static String row(String name, String value) {
    return String.format(Locale.ROOT, "  %-11s%s", name, value);
  }
}
