package io.cadastre.cli.journal;

import io.cadastre.cli.base.Output;
import io.cadastre.cli.format.SizeText;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashResult;
import java.time.Duration;
import java.util.stream.Collectors;

/** Compares the state hashes of all members of a running cluster, and shows the progress. */
public final class StateCheck {
  private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(3);

  private StateCheck() {}

  /** Waits as long as any member makes progress. */
  public static CheckStateResult run(MetadataClient client, Output output) {
    CheckStateResult result = client.admin().followCheck(0, PROGRESS_PERIOD);
    while (result.getRunning()) {
      output.progressAnywhere(
          "hashing: "
              + result.getMembersList().stream()
                  .map(StateCheck::progress)
                  .collect(Collectors.joining(", ")));
      result = client.admin().followCheck(result.getIndex(), PROGRESS_PERIOD);
    }
    output.clearProgress();
    return result;
  }

  private static String progress(StateHashResult member) {
    long expected = member.getExpectedRows();
    return member.getNode()
        + " "
        + SizeText.count(member.getRows())
        + " rows"
        + (expected > member.getRows() ? " of about " + SizeText.count(expected) : "");
  }
}
