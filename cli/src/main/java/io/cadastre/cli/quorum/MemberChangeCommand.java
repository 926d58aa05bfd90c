package io.cadastre.cli.quorum;

import io.cadastre.cli.base.ClusterCommand;
import io.cadastre.cli.base.Confirmation;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.format.TimeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.api.proto.ChangeMembersResult;
import io.cadastre.core.api.proto.Members;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** Shows what a change of the members would be, asks, and follows it until it is done. */
abstract class MemberChangeCommand extends ClusterCommand {
  private static final long PAUSE_MILLIS = 500;
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** A member takes up to five minutes to make a checkpoint, and reports no progress meanwhile. */
  private static final Duration MAX_STANDSTILL = Duration.ofMinutes(5);

  private static final Duration NOTE_PERIOD = Duration.ofSeconds(5);

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  abstract ChangeMembersRequest.Builder change();

  @Override
  protected ExitCodes run(MetadataClient client) throws InterruptedException {
    ChangeMembersResult plan = ask(client, change().setPreview(true).build());
    if (!json()) {
      output().line("Now:   " + text(plan.getBefore()));
      output().line("After: " + text(plan.getAfter()));
    }
    if (plan.getChanges()) {
      Confirmation.require(context().environment(), yes, "Change the members of the cluster?");
      output().progress("Changing the members");
      make(client);
    }
    if (json()) {
      output()
          .json(
              Json.object()
                  .put("changed", plan.getChanges())
                  .put("before", toJson(plan.getBefore()))
                  .put("after", toJson(plan.getAfter())));
    } else {
      output().line(plan.getChanges() ? "Done." : "Nothing to change.");
    }
    return ExitCodes.OK;
  }

  /** A sentence after a percentage explains a standstill, and may change without any progress. */
  static String stageOf(String reason) {
    return reason.replaceFirst("%\\)?([:.].*)?$", "");
  }

  /** Repeats the request while the member that it waits for makes progress. */
  private void make(MetadataClient client) throws InterruptedException {
    long limitNanos = timeoutOr(MAX_STANDSTILL).toNanos();
    String stage = "";
    String noted = "";
    long changedNanos = System.nanoTime();
    long notedNanos = changedNanos;
    while (true) {
      // The preview has validated the name, and `ask` may repeat a request that took effect.
      String reason = ask(client, change().setIdempotent(true).build()).getWaitsFor();
      if (reason.isEmpty()) {
        return;
      }
      long now = System.nanoTime();
      String reached = stageOf(reason);
      if (!reached.equals(stage)) {
        stage = reached;
        changedNanos = now;
      } else if (now - changedNanos >= limitNanos) {
        throw new MetadataException(
            ErrorCode.DEADLINE_EXCEEDED,
            "The members were not changed: no progress for "
                + TimeText.elapsed(TimeUnit.NANOSECONDS.toMillis(now - changedNanos))
                + ". "
                + reason
                + ". Fix the cause, or wait, and run this command again");
      }
      if (!json() && !reason.equals(noted) && now - notedNanos >= NOTE_PERIOD.toNanos()) {
        output().note("Waiting: " + reason);
        noted = reason;
        notedNanos = now;
      }
      output().progress(reason);
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
  }

  /**
   * A master that has just started, or opens again on its checkpoint, does not answer for a while.
   */
  private ChangeMembersResult ask(MetadataClient client, ChangeMembersRequest request)
      throws InterruptedException {
    long end = System.nanoTime() + timeoutOr(PATIENCE).toNanos();
    while (true) {
      try {
        return client.admin().changeMembers(request);
      } catch (MetadataException e) {
        if (e.code() != ErrorCode.UNAVAILABLE || System.nanoTime() - end >= 0) {
          throw e;
        }
        output().progress(e.getMessage());
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  private static Json toJson(Members members) {
    return Json.object()
        .putAll("voters", members.getVotersList(), name -> name)
        .putAll("readers", members.getReadersList(), name -> name);
  }

  private static String text(Members members) {
    int voters = members.getVotersCount();
    int lost = (voters - 1) / 2;
    return String.join(", ", members.getVotersList())
        + (members.getReadersCount() == 0
            ? ""
            : "; non-voting: " + String.join(", ", members.getReadersList()))
        + " (tolerates the loss of "
        + (lost == 0 ? "none" : String.valueOf(lost))
        + (voters % 2 == 0 ? "; an odd number of voters is better" : "")
        + ")";
  }
}
