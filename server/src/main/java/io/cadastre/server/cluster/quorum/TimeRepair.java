package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.RepairTimeRequest;
import io.cadastre.core.api.proto.RepairTimeResult;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.time.ClockOffset;
import io.cadastre.journal.raft.Journal;
import io.cadastre.journal.record.Records;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets cluster time to the wall clock. Cluster time steps only between terms, so the leader steps
 * down. That is enough for a step forward; a step back is journaled first. Thread-safe.
 */
public final class TimeRepair {
  private static final Logger LOG = LoggerFactory.getLogger(TimeRepair.class);

  /** Includes the time in which the caller searches for the leader. */
  private static final long MAX_DISAGREEMENT_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final MasterRole role;
  private final Journal journal;

  public TimeRepair(MasterRole role, Journal journal) {
    this.role = role;
    this.journal = journal;
  }

  /**
   * The warning that cluster time needs a repair, if it does.
   *
   * @param leadership null on a follower
   */
  public static List<HealthWarning> warnings(Leadership leadership) {
    return leadership == null
        ? List.of()
        : WarningCode.CLUSTER_TIME_WRONG.warnings(
            leadership.operations().timeProblem(leadership.clock()).stream().toList());
  }

  /**
   * Blocks until the repair is journaled, but not until the next leader serves.
   *
   * @throws MetadataException INVALID_ARGUMENT if the caller's clock disagrees
   */
  public RepairTimeResult run(RepairTimeRequest request) {
    Leadership leadership = role.require();
    long clusterMillis = leadership.clock().millis();
    long wallMillis = leadership.clock().wallMillis();
    requireAgreement(request.getCallerMillis(), wallMillis, clusterMillis);
    boolean wrong = leadership.operations().isWrong(clusterMillis, wallMillis);
    if (wrong && !request.getPreview()) {
      if (clusterMillis > wallMillis) {
        setBack(leadership, wallMillis);
      }
      LOG.warn("Setting cluster time from {} to {}", Json.utc(clusterMillis), Json.utc(wallMillis));
      journal.stepDown("an operator has repaired cluster time");
    }
    return RepairTimeResult.newBuilder()
        .setClusterMillis(clusterMillis)
        .setLeaderMillis(wallMillis)
        .setCallerMillis(request.getCallerMillis())
        .setWrong(wrong)
        .build();
  }

  private static void requireAgreement(long callerMillis, long wallMillis, long clusterMillis) {
    if (callerMillis < wallMillis - MAX_DISAGREEMENT_MILLIS
        || callerMillis > wallMillis + MAX_DISAGREEMENT_MILLIS) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT,
              "The caller's clock is "
                  + ClockOffset.text(callerMillis - wallMillis)
                  + " the leader's clock, so the right time is unknown. Correct the wrong clock"
                  + " first")
          .with("cluster time", Json.utc(clusterMillis))
          .with("leader's clock", Json.utc(wallMillis))
          .with("caller's clock", Json.utc(callerMillis));
    }
  }

  /** The end of the term also ends the wait. */
  private static void setBack(Leadership leadership, long millis) {
    try {
      leadership.appendBlocking(List.of(Records.setTimeBack(millis))).join();
    } catch (CompletionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}
