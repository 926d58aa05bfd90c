package io.cadastre.server.sync.task;

import com.codahale.metrics.Counter;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.mount.PolicyTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.sync.trigger.Loads;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.EvidenceRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Syncs each mount that a schedule applies to, and each path inside a mount that has a schedule of
 * its own. The marks record what was done, so a new leader knows when each path is due.
 * Thread-safe; only the leader's thread calls {@link #runOnce}.
 */
public final class SyncSchedules implements LeaderTask {
  private static final long PERIOD_MILLIS = 250;
  private static final ConfigKey<?> KEY = ConfigKeys.USER_FILE_METADATA_SYNC_SCHEDULE;

  private final SyncService sync;
  private final int mostRunning;
  private final Counter begun;
  // Guarded by this.
  private final ScheduleBook book = new ScheduleBook();
  private final Map<NamespacePath, Run> running = new HashMap<>();
  private List<ScheduleBook.Target> targets = List.of();
  private Leadership current;
  private MountTable mounts;
  private PolicyTable policies;
  private volatile long lateMillis;

  /** A due path, with the time of its last comparison and the time since which it is due. */
  private record Due(ScheduleBook.Target target, long comparedMillis, long nextMillis) {}

  /** A scheduled run that is in progress. */
  record Run(ScheduleBook.Target target, SyncProgress progress, long beginMillis) {}

  /** The state of a scheduled path; nextMillis is 0 during its run. */
  record Standing(
      ScheduleBook.Target target, long comparedMillis, long nextMillis, String lastResult) {}

  /**
   * @param mostRunning the maximum number of concurrent scheduled runs
   */
  public SyncSchedules(SyncService sync, int mostRunning, Metrics metrics) {
    this.sync = sync;
    this.mostRunning = mostRunning;
    this.begun = metrics.counter(MetricNames.SYNC_SCHEDULE_RUNS);
    metrics.gauge(MetricNames.SYNC_SCHEDULE_LATE_SECONDS, () -> Math.max(0, lateMillis) / 1_000);
  }

  @Override
  public String name() {
    return "sync-schedules";
  }

  /**
   * Starts the runs that are due.
   *
   * @return the milliseconds until the next call
   */
  @Override
  public synchronized long runOnce(Leadership leadership) {
    if (leadership.isClosed()) {
      return PERIOD_MILLIS;
    }
    long now = leadership.clock().millis();
    List<Due> due;
    try (AppliedView view = leadership.view()) {
      look(leadership, view, now);
      due = due(leadership, view, now);
    }
    for (Due next : due) {
      if (running.size() < mostRunning) {
        begin(leadership, next, now);
      }
    }
    return PERIOD_MILLIS;
  }

  private void look(Leadership leadership, AppliedView view, long now) {
    boolean isNewTerm = leadership != current;
    if (isNewTerm) {
      current = leadership;
      running.clear();
      book.targets(List.of(), now);
      mounts = null;
    }
    // These tables are immutable, so a change replaces them.
    if (view.mounts() != mounts || view.policies() != policies) {
      mounts = view.mounts();
      policies = view.policies();
      targets = targets(view);
      book.targets(targets, now);
    }
    if (isNewTerm) {
      outdateInterrupted(leadership, view, now);
    }
  }

  /**
   * The last leader may have died in a run, which can begin after half of the period. If a path has
   * evidence from after its last whole comparison, that run may have changed some directories and
   * not others.
   */
  private void outdateInterrupted(Leadership leadership, AppliedView view, long now) {
    Freshness freshness = sync.freshness(leadership);
    List<JournalRecord> evidence = new ArrayList<>();
    for (ScheduleBook.Target target : targets) {
      Resolution top = freshness.rules().directory(view, target.path()).orElse(null);
      if (top != null
          && now - freshness.comparedMillis(view, target.path()) >= target.intervalMillis() / 2) {
        freshness
            .marks()
            .evidenceSinceSubtreeMark(view, top.id())
            .ifPresent(index -> evidence.addAll(EvidenceRule.outdatedSubtree(top.id(), index)));
      }
    }
    if (!evidence.isEmpty()) {
      var unused = leadership.appendBlocking(evidence);
    }
  }

  /** Longest overdue first. */
  private List<Due> due(Leadership leadership, AppliedView view, long now) {
    List<Due> due = new ArrayList<>();
    long late = 0;
    for (ScheduleBook.Target target : targets) {
      long compared = sync.freshness(leadership).comparedMillis(view, target.path());
      late = Math.max(late, book.late(target.path(), compared, now));
      // A run outlives a schedule that was removed and set again.
      if (!running.containsKey(target.path()) && book.isDue(target.path(), compared, now)) {
        due.add(new Due(target, compared, book.next(target.path(), compared)));
      }
    }
    lateMillis = late;
    due.sort(Comparator.comparingLong(Due::nextMillis));
    return due;
  }

  private List<ScheduleBook.Target> targets(AppliedView view) {
    Map<NamespacePath, ScheduleBook.Target> found = new HashMap<>();
    for (MountPoint mount : view.mounts().all()) {
      if (!mount.inactive()) {
        add(found, view, mount.path());
      }
    }
    for (NamespacePath path : view.policies().all().keySet()) {
      if (view.policies().on(path).containsKey(KEY.name()) && isActive(view.mounts(), path)) {
        add(found, view, path);
      }
    }
    return List.copyOf(found.values());
  }

  private static boolean isActive(MountTable mountTable, NamespacePath path) {
    return mountTable.resolve(path).filter(found -> !found.mount().inactive()).isPresent();
  }

  private void add(
      Map<NamespacePath, ScheduleBook.Target> found, AppliedView view, NamespacePath path) {
    long period = sync.choices().scheduleMillis(view, path);
    if (period > 0) {
      String origin =
          MountFreshness.policy(view, path, KEY).map(p -> "policy " + p.origin()).orElse("master");
      found.put(path, new ScheduleBook.Target(path, period, origin));
    }
  }

  private void begin(Leadership leadership, Due due, long now) {
    NamespacePath path = due.target().path();
    book.begun(path, due.comparedMillis(), now);
    Loads.Load load;
    try {
      load = sync.loads().subtree(leadership, path, SyncContext.How.Origin.SCHEDULE);
    } catch (MetadataException e) {
      book.ended(path, e.code().name(), now);
      return;
    }
    begun.inc();
    running.put(path, new Run(due.target(), load.progress(), now));
    load.done().whenComplete((progress, failure) -> ended(leadership, path, load, failure));
  }

  private synchronized void ended(
      Leadership leadership, NamespacePath path, Loads.Load load, Throwable failure) {
    Run run = running.get(path);
    if (leadership != current || run == null || run.progress() != load.progress()) {
      return;
    }
    running.remove(path);
    String result =
        failure != null
            ? MetadataExceptions.unwrap(failure).code().name()
            : load.progress().isClean() ? "OK" : ErrorCode.PARTIAL.name();
    book.ended(path, result, leadership.clock().millis());
  }

  /** The runs in progress, by path. */
  synchronized List<Run> running() {
    return running.values().stream()
        .sorted(Comparator.comparing(run -> run.target().path()))
        .toList();
  }

  /** All paths with a schedule, by path. */
  synchronized List<Standing> standings(Leadership leadership, AppliedView view) {
    if (leadership != current) {
      return List.of();
    }
    return targets.stream()
        .sorted(Comparator.comparing(ScheduleBook.Target::path))
        .map(target -> standing(leadership, view, target))
        .toList();
  }

  private Standing standing(Leadership leadership, AppliedView view, ScheduleBook.Target target) {
    long compared = sync.freshness(leadership).comparedMillis(view, target.path());
    return new Standing(
        target,
        compared,
        running.containsKey(target.path()) ? 0 : book.next(target.path(), compared),
        book.result(target.path()));
  }
}
