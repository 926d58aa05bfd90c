package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.UpgradeStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's format level after an upgrade, which ends the way back to the older release.
 * Every member must support the new level, and must have run for a day unless an operator finalizes
 * the upgrade. Thread-safe.
 *
 * <p>The day is measured by the members' uptimes. So nothing is stored that an older release could
 * not read, and no wall clock can shorten it. A failover leaves it unchanged. A restart, which may
 * be a second upgrade after a downgrade, begins it again.
 */
public final class FormatRaiser implements LeaderTask {
  private static final Duration DELAY = Duration.ofDays(1);

  private static final Logger LOG = LoggerFactory.getLogger(FormatRaiser.class);
  private static final long PERIOD_MILLIS = 10_000;
  private static final long DONE_MILLIS = 3_600_000;

  private final Supplier<Leadership> leader;
  private final MemberFormats formats;
  private final boolean enabled;

  /**
   * @param leader fails with NOT_LEADER on a follower
   */
  public FormatRaiser(Supplier<Leadership> leader, MemberFormats formats, boolean enabled) {
    this.leader = leader;
    this.formats = formats;
    this.enabled = enabled;
  }

  @Override
  public String name() {
    return "raise-format";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    if (!enabled || level(leadership) >= formats.own()) {
      return DONE_MILLIS;
    }
    MemberFormats.Support all = formats.support();
    if (remainingMillis(all) == 0) {
      raise(leadership, all.level());
    }
    return PERIOD_MILLIS;
  }

  private static long remainingMillis(MemberFormats.Support all) {
    return Math.max(0, DELAY.toMillis() - all.uptimeMillis());
  }

  /**
   * Queries the members if the level can still rise. Does not block, and also works on a follower.
   */
  public CompletableFuture<UpgradeStatus> status(int level) {
    UpgradeStatus.Builder status =
        UpgradeStatus.newBuilder()
            .setLevel(level)
            .setSupportedLevel(formats.own())
            .setOldestRelease(FormatVersion.oldestRelease(level));
    if (level >= formats.own()) {
      return CompletableFuture.completedFuture(status.build());
    }
    return formats
        .support(QuorumStatus.PATIENCE_MILLIS)
        .thenApply(all -> {
          status.setObstacle(obstacle(all));
          if (status.getObstacle().isEmpty()) {
            status.setRaiseInMillis(remainingMillis(all));
          }
          return status.build();
        });
  }

  private String obstacle(MemberFormats.Support all) {
    if (!enabled) {
      return "cadastre.master.journal.format.raise is false on the leader";
    }
    return all.lacking().isEmpty()
        ? ""
        : "these masters are unreachable or run an older release: "
            + String.join(", ", all.lacking());
  }

  /**
   * Raises the level without the delay, and returns it. Blocks.
   *
   * @throws MetadataException UNSUPPORTED if a member or the configuration prevents that
   */
  public int finalizeUpgrade() {
    Leadership leadership = leader.get();
    if (level(leadership) < formats.own()) {
      MemberFormats.Support all = formats.support();
      if (!obstacle(all).isEmpty()) {
        throw new MetadataException(
            ErrorCode.UNSUPPORTED, "The upgrade cannot be finalized while " + obstacle(all));
      }
      try {
        raise(leadership, all.level());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new MetadataException(ErrorCode.OUTCOME_UNKNOWN, "This master is stopping", e);
      }
    }
    return level(leadership);
  }

  /** Synchronized, so that the task never journals a lower level after an operator's. */
  private synchronized void raise(Leadership leadership, int target) throws InterruptedException {
    int level = level(leadership);
    if (target <= level) {
      return;
    }
    try {
      leadership.append(List.of(Records.setFormatLevel(target))).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
    LOG.info(
        "Raised the format level from {} to {}; releases before {} can no longer run this cluster",
        level,
        target,
        FormatVersion.oldestRelease(target));
  }

  private static int level(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      return Math.toIntExact(view.formatLevel());
    }
  }
}
