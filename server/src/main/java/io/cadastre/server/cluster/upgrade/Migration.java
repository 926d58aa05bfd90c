package io.cadastre.server.cluster.upgrade;

import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.server.cluster.quorum.MemberInfos;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates the state of an older release, or of a restored backup, before a leader serves it. The
 * leader journals the oldest level that this release serves. If the data has no directory totals,
 * it then journals one CountRows record at a time, and the appliers do the work. The position is
 * part of the replicated state, so the next leader resumes there. Thread-safe.
 *
 * <p>A master of an older release halts on the new level. So the leader hands over to such a member
 * if one responds, which lets that release continue to serve. A member that is down does not delay
 * the migration, because a cluster that does not serve could not remove it.
 */
public final class Migration {
  /** The oldest format level that this release serves: that of the previous release. */
  public static final int LEVEL = 14;

  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  /** A step occupies the applier, so it is sized to take a few milliseconds. */
  private static final int STEP_ROWS = 10_000;

  private static final int STEP_DIRECTORIES = 500;
  private static final long TRANSFER_MILLIS = 10_000;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LOG_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final JournalMember journal;
  private final MemberInfos members;
  private final int level;
  private final boolean mayRaise;

  /** Why this master, as the leader, has last refused to raise the level; empty if it has not. */
  private volatile String obstacle = "";

  /**
   * @param level {@link #LEVEL}, except in tests
   * @param mayRaise false if the operator wants to keep the way back to the older release
   */
  public Migration(
      JournalMember journal, MemberInfos members, int level, boolean mayRaise, Metrics metrics) {
    this.journal = journal;
    this.members = members;
    this.level = level;
    this.mayRaise = mayRaise;
    metrics.gauge(MetricNames.TOTALS_COMPLETE, () -> read(view -> view.hasTotals() ? 1 : 0));
    metrics.gauge(MetricNames.TOTALS_COUNTED, () -> read(view -> view.uncounted().countedRows()));
  }

  /** Whether this state is from an older release, and cannot be served yet. */
  public boolean isPending(AppliedView view) {
    return !view.clusterId().isEmpty() && (view.formatLevel() < level || !view.hasTotals());
  }

  /** Describes this master's pending migration for an operator. */
  public Optional<String> state() {
    return read(view -> isPending(view) ? Optional.of(describe(view)) : Optional.empty());
  }

  private String describe(AppliedView view) {
    if (view.formatLevel() < level) {
      String reason = obstacle;
      return "waiting to migrate from format level "
          + view.formatLevel()
          + (reason.isEmpty() ? "" : ": " + reason);
    }
    long counted = view.uncounted().countedRows();
    long estimate = journal.store().property(Family.CHILDREN, "rocksdb.estimate-num-keys");
    return String.format(
        Locale.ROOT, "migrating %d %%", 100 * counted / Math.max(estimate, counted + 1));
  }

  /**
   * Calls {@code serve} once the state is migrated: immediately if it is already, and otherwise on
   * a new thread, unless the term ends first.
   */
  public void runBefore(Leadership leadership, Runnable serve) {
    if (read(this::isPending)) {
      Threads.daemon("leader-migrate", () -> migrate(leadership, serve)).start();
    } else {
      serve.run();
    }
  }

  private void migrate(Leadership leadership, Runnable serve) {
    long nextLogNanos = System.nanoTime();
    while (!leadership.isClosed()) {
      try {
        if (!read(this::isPending)) {
          LOG.info("The migration is complete");
          serve.run();
          return;
        }
        if (read(AppliedView::formatLevel) < level) {
          raise(leadership);
        } else {
          append(leadership, Records.countRows(STEP_ROWS, STEP_DIRECTORIES));
        }
        if (System.nanoTime() - nextLogNanos >= 0) {
          nextLogNanos = System.nanoTime() + LOG_EVERY_NANOS;
          state().ifPresent(state -> LOG.warn("The cluster does not serve yet: {}", state));
        }
      } catch (CompletionException | MetadataException e) {
        // A leadership transfer may fail, and the log refuses entries during one.
        LOG.info("The migration is delayed: {}", MetadataExceptions.unwrap(e).getMessage());
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  /** Raises the level, or pauses if something prevents that. */
  private void raise(Leadership leadership) {
    Map<String, NodeInfo> others = members.ask();
    List<String> older =
        others.keySet().stream()
            .filter(name -> others.get(name).getFormatLevel() < level)
            .sorted()
            .toList();
    if (!older.isEmpty()) {
      obstacle = "stop or upgrade the masters of an older release, " + String.join(", ", older);
      journal.membership().voters().stream()
          .map(Membership.Member::name)
          .filter(older::contains)
          .findFirst()
          .ifPresent(voter -> journal.transferLeadership(voter, TRANSFER_MILLIS));
    } else if (!mayRaise) {
      obstacle = "cadastre.master.journal.format.raise is false";
    } else if (!journal
        .membership()
        .isMajority(
            id -> id.equals(journal.raftId()) || others.containsKey(Membership.nameOf(id)))) {
      obstacle = "no majority of the voters has reported its release";
    } else {
      obstacle = "";
      append(leadership, Records.setFormatLevel(level));
      LOG.info(
          "Raised the format level to {}; releases before {} can no longer run this cluster",
          level,
          FormatVersion.oldestRelease(level));
      return;
    }
    LockSupport.parkNanos(RETRY_NANOS);
  }

  private static void append(Leadership leadership, JournalRecord record) {
    leadership.append(List.of(record)).join();
  }

  private <T> T read(Function<AppliedView, T> question) {
    try (AppliedView view = journal.view()) {
      return question.apply(view);
    }
  }
}
