package io.cadastre.server.cluster.backup;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.core.api.proto.GetBackupRequest;
import io.cadastre.core.api.proto.StartBackupRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.MemberChannels;
import io.cadastre.server.cluster.quorum.StateChecks;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a backup when the newest confirmed backup is too old, or when the repository can no longer
 * restore the present state. A follower makes the backup; the leader does so only if no follower
 * can. Expired backups are deleted just before, so never while a backup is being written.
 *
 * <p>The schedule is derived from the repository, so a new leader resumes it, and manual backups
 * count. Runs on one thread of the leader.
 */
public final class BackupScheduler implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);
  private static final long MAX_PERIOD_MILLIS = 30_000;

  /** While a backup repairs the repository, so that the warning ends soon after it. */
  private static final long REPAIR_PERIOD_MILLIS = 5_000;

  /** An archive with a shorter interval than the default is also checked more often. */
  private static final int ROUNDS_PER_CHECK = 6;

  private static final long SILENT_MILLIS = 10_000;
  private static final long TICK_MILLIS = 1_000;
  private static final long CHECK_MILLIS = 60_000;

  /**
   * A master opens the repository before it responds, and the first time also loads the store's
   * plug-in.
   */
  private static final long START_MILLIS = 60_000;

  private final Repositories.Place repository;
  private final long intervalMillis;
  private final RepositoryClaim claim;
  private final BackupShelf shelf;
  private final LogArchiver archiver;
  private final MemberBackup own;
  private final StateChecks checks;
  private final Supplier<List<JournalMember.MemberInfo>> members;
  private final Dialer dialer;
  private final String node;
  private final BackupAttempts attempts;
  private long lookedNanos;
  private long seenGaps;
  private boolean wasRepair;

  /** Identifies the backup that was the newest confirmed one when the last attempt began. */
  private long precedingMillis;

  /**
   * @param shelf the contents of the repository
   * @param archiver says how far the archived log must reach
   * @param own makes backups on this master
   */
  public BackupScheduler(
      String node,
      Repositories.Place repository,
      Duration interval,
      RepositoryClaim claim,
      BackupShelf shelf,
      LogArchiver archiver,
      MemberBackup own,
      StateChecks checks,
      Supplier<List<JournalMember.MemberInfo>> members,
      Dialer dialer) {
    this.node = node;
    this.repository = repository;
    this.intervalMillis = interval.toMillis();
    this.claim = claim;
    this.shelf = shelf;
    this.archiver = archiver;
    this.own = own;
    this.checks = checks;
    this.members = members;
    this.dialer = dialer;
    this.attempts = new BackupAttempts(interval);
  }

  @Override
  public String name() {
    return "backups";
  }

  @Override
  public long runOnce(Leadership leadership) {
    if (repository.uri().isEmpty()) {
      return MAX_PERIOD_MILLIS;
    }
    long period = Math.min(MAX_PERIOD_MILLIS, intervalMillis / 4);
    if (archiver.isOn()) {
      period = Math.min(period, (long) (ROUNDS_PER_CHECK * archiver.intervalSeconds() * 1_000));
    }
    if (shelf.isDamaged() && attempts.isRunning()) {
      period = Math.min(period, REPAIR_PERIOD_MILLIS);
    }
    if (archiver.gaps() != seenGaps || isOver(lookedNanos, period)) {
      seenGaps = archiver.gaps();
      lookedNanos = System.nanoTime();
      look(leadership);
    }
    return TICK_MILLIS;
  }

  /** Whether {@code millis} have passed since {@code sinceNanos}; true if that is 0, for never. */
  private static boolean isOver(long sinceNanos, long millis) {
    return sinceNanos == 0 || System.nanoTime() - sinceNanos >= millis * 1_000_000;
  }

  /** Starts a backup if one is due. */
  void look(Leadership leadership) {
    try {
      if (!claim.mayWrite()) {
        shelf.failing(false);
        return;
      }
      // Before the repository is read, so that a backup that ends in between is not taken as
      // failed.
      boolean ended = attempts.isRunning() && !isUnderWay();
      shelf.watch(leadership.clock()::millis);
      claim.identify(leadership);
      shelf.check(archiver.archivedIndex());
      Repository.Newest newest = shelf.look(leadership.clock()::millis);
      boolean due = shelf.isDue() || shelf.isDamaged();
      // A repair that leaves the damage in place has failed, or backups would never pause.
      if (newest.confirmedMillis() > 0
          && newest.confirmedMillis() != precedingMillis
          && !(ended && wasRepair && shelf.isDamaged())) {
        attempts.reset();
      } else if (ended) {
        precedingMillis = newest.confirmedMillis();
        attempts.failed(System.nanoTime());
      }
      if (due && attempts.mayBegin(System.nanoTime()) && !isUnderWay()) {
        prune();
        begin();
        // The check continues if it takes longer. The manifest is written after its verdict.
        checks.check(CHECK_MILLIS);
        // An attempt that failed before this point cost little, so it does not delay the next one.
        precedingMillis = newest.confirmedMillis();
        wasRepair = shelf.isDamaged();
        attempts.began();
      }
      shelf.failing(attempts.hasFailed());
    } catch (MetadataException e) {
      if (leadership.isClosed() || e.code() == ErrorCode.NOT_LEADER) {
        // The repository is not at fault.
        return;
      }
      shelf.failed(e.getMessage());
      shelf.failing(true);
      LOG.warn("The backup to {} failed: {}", repository.uri(), e.getMessage());
    }
  }

  /** A repository that cannot be pruned still gets its backup. */
  private void prune() {
    try {
      shelf.prune();
    } catch (MetadataException e) {
      LOG.warn("Cannot delete old backups in {}: {}", repository.uri(), e.getMessage());
    }
  }

  /** Whether any master is writing a backup, scheduled or manual. Also records failed backups. */
  private boolean isUnderWay() {
    boolean underWay = isUnderWay(own.status());
    try (MemberChannels channels = new MemberChannels(dialer)) {
      for (Membership.Member member :
          members.get().stream().map(JournalMember.MemberInfo::member).toList()) {
        if (!member.name().equals(node)) {
          underWay |= isUnderWay(channels, member);
        }
      }
    }
    return underWay;
  }

  private boolean isUnderWay(MemberChannels channels, Membership.Member member) {
    try {
      return isUnderWay(channels.admin(member).getBackup(GetBackupRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      LOG.info("Cannot determine whether {} is running a backup: {}", member.name(), e.getStatus());
      return false;
    }
  }

  private boolean isUnderWay(BackupStatus status) {
    if (status.getState().equals("FAILED")) {
      shelf.failed(
          status.getNode() + ": " + ErrorInfos.toException(status.getError()).getMessage());
    }
    return status.getState().equals("RUNNING");
  }

  /**
   * The members that are applying the log. Any other member would accept the request and then wait
   * in vain for the record that starts the backup.
   */
  static List<Membership.Member> following(List<JournalMember.MemberInfo> members) {
    return members.stream()
        .filter(info -> info.condition() == MemberCondition.HEALTHY)
        .filter(info -> info.lastContactMillis() <= SILENT_MILLIS)
        .map(JournalMember.MemberInfo::member)
        .toList();
  }

  private void begin() {
    StartBackupRequest request =
        StartBackupRequest.newBuilder()
            .setRepository(repository.uri())
            .putAllOptions(repository.options())
            .build();
    try (MemberChannels channels = new MemberChannels(dialer)) {
      for (Membership.Member member : following(members.get())) {
        if (!member.name().equals(node) && begins(channels, member, request)) {
          return;
        }
      }
    }
    // An earlier leader may have asked this master and then lost its term. The next check starts
    // that backup.
    if (!own.status().getState().equals("WAITING")) {
      own.start(repository, false, false);
    }
  }

  private static boolean begins(
      MemberChannels channels, Membership.Member member, StartBackupRequest request) {
    try {
      BackupStatus status =
          channels
              .admin(member)
              .withDeadlineAfter(START_MILLIS, TimeUnit.MILLISECONDS)
              .startBackup(request);
      if (!status.hasError()) {
        return true;
      }
      LOG.warn(
          "{} did not start a backup: {}",
          member.name(),
          ErrorInfos.toException(status.getError()).getMessage());
    } catch (StatusRuntimeException e) {
      LOG.info("Cannot request a backup from {}: {}", member.name(), e.getStatus());
    }
    return false;
  }
}
