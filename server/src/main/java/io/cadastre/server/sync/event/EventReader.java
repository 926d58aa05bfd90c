package io.cadastre.server.sync.event;

import com.codahale.metrics.Counter;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.time.Backoff;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.WebhookSecrets;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.service.EventBarriers;
import io.cadastre.server.sync.service.SharedBarrier;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one event source during one term. Each batch is journaled before it is acknowledged to the
 * source. If events may be missing, all mounts of the source are invalidated. After such a gap, the
 * next one is handled only when a minimum interval has passed.
 */
final class EventReader implements LeaderTask, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EventReader.class);
  private static final int MAX_CHANGES = 1_000;

  private static final long WAIT_MILLIS = 10_000;

  /** The position is journaled at least this often, even without events. */
  private static final long POSITION_MILLIS = 60_000;

  private static final int MAX_JOURNAL_RETRIES = 3;
  private static final long FIRST_RETRY_MILLIS = 500;
  private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(FIRST_RETRY_MILLIS), 6);

  private final MountedFileSystems stores;
  private final String source;
  private final List<MountPoint> mounts;
  private final long gapPauseMillis;
  private final EventAudit audit;
  private final SourceMonitor monitor;
  private final RefusedNotifications refused;
  private final UnfinishedWrites unfinished;
  private final Metrics metrics;
  private final Counter received;
  private final Counter gaps;
  private final Counter missedChanges;
  private final Counter failures;
  private final MountedPlaces places;
  private final EventBarriers barriers;
  private volatile StoreEvents events;
  private volatile Optional<SharedBarrier> barrier = Optional.empty();
  private PutEventSource known;
  private String position;
  // Whether the last acknowledgment failed, so that the source's problem is not over yet.
  private boolean untaken;
  private int failed;

  /**
   * @param mounts the mounts that name this source
   */
  EventReader(
      MountedFileSystems stores,
      SyncService sync,
      Leadership leadership,
      StoreEvents events,
      List<MountPoint> mounts,
      EventSettings settings,
      Metrics metrics) {
    this.stores = stores;
    this.source = events.name();
    this.mounts = mounts;
    this.barriers = sync.barriers();
    use(events);
    Freshness freshness = sync.freshness(leadership);
    this.places = new MountedPlaces(stores, freshness, mounts);
    this.gapPauseMillis = settings.gapPause().toMillis();
    this.audit = new EventAudit(sync, settings.auditInterval(), mounts);
    this.monitor =
        new SourceMonitor(sync.unreported(leadership), freshness.rules(), settings.maxDelay());
    this.refused = new RefusedNotifications(sync, places, monitor.pauseMillis());
    this.unfinished = new UnfinishedWrites(freshness, places);
    this.metrics = metrics;
    this.received = metrics.counter(MetricNames.EVENTS_CHANGES, source);
    this.gaps = metrics.counter(MetricNames.EVENTS_GAPS, source);
    this.missedChanges = metrics.counter(MetricNames.EVENTS_MISSED, source);
    this.failures = metrics.counter(MetricNames.EVENTS_FAILURES, source);
  }

  @Override
  public String name() {
    return "events";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    try {
      if (known == null) {
        known = stored(leadership);
        position = known.getPosition();
        try (AppliedView view = leadership.view()) {
          monitor.resume(view, known);
        }
      }
      long wait =
          Math.min(
              Math.min(
                  monitor.pauseMillis(), Math.min(audit.pauseMillis(), unfinished.pauseMillis())),
              known.getGapPending() ? Math.min(gapPauseMillis, WAIT_MILLIS) : WAIT_MILLIS);
      StoreEvents.Batch batch = events.next(position, MAX_CHANGES, StoreDeadline.afterMillis(wait));
      events
          .backlog()
          .ifPresent(edits -> metrics.gauge(MetricNames.EVENTS_BACKLOG, () -> edits, source));
      if (!take(leadership, batch)) {
        return FIRST_RETRY_MILLIS;
      }
      // Before the source lets any read pass this batch.
      serveBarrier(known.getGapPending() ? List.of() : EventRows.mountIds(known));
      untaken = true;
      events.taken(batch, stores.deadline());
      untaken = false;
      position = batch.position();
      failed = 0;
      return 0;
    } catch (RuntimeException e) {
      if (Thread.interrupted() || leadership.isClosed()) {
        throw new InterruptedException();
      }
      if (e instanceof MetadataException refusal && refusal.code() == ErrorCode.NOT_LEADER) {
        // The term continues if the transfer of leadership fails.
        throw e;
      }
      return failed(leadership, e);
    }
  }

  private void use(StoreEvents opened) {
    List<NameStates> all = mounts.stream().map(NameStates::of).toList();
    opened.ignore(name -> all.stream().allMatch(names -> names.excludes(name)));
    events = opened;
    barrier = opened.barrier().map(SharedBarrier::new);
  }

  private void serveBarrier(List<Long> mountIds) {
    barrier.ifPresent(shared -> barriers.serve(shared, mountIds));
  }

  /** See {@link StoreEvents#push}. */
  CompletableFuture<Void> push(String notification) {
    return events.push(notification);
  }

  /** See {@link RefusedNotifications#add}. */
  void refused(String reason, String notification, long nowMillis) {
    refused.add(reason, notification, nowMillis);
  }

  /** The position up to which earlier leaders have read the events. */
  private PutEventSource stored(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      PutEventSource row =
          EventRows.find(view, source).orElse(PutEventSource.newBuilder().setName(source).build());
      return row.toBuilder()
          .setClusterMillis(view.pastMillis(row.getClusterMillis()))
          .setGapMillis(view.pastMillis(row.getGapMillis()))
          .setProblemMillis(view.pastMillis(row.getProblemMillis()))
          .setComparedMillis(view.pastMillis(row.getComparedMillis()))
          .setDeliveredMillis(view.pastMillis(row.getDeliveredMillis()))
          .setEvidenceMillis(view.pastMillis(row.getEvidenceMillis()))
          .setSuspectMillis(view.pastMillis(row.getSuspectMillis()))
          .build();
    }
  }

  /**
   * Records any failure to read or to journal a batch, and returns the pause before the next
   * attempt.
   */
  private long failed(Leadership leadership, RuntimeException failure) throws InterruptedException {
    failures.inc();
    if (!(failure instanceof UfsException) && failed < MAX_JOURNAL_RETRIES) {
      // The journal is usually only busy, and a new source may begin with a gap.
      LOG.info("Cannot journal the events of {}: {}", source, failure.toString());
      return BACKOFF.millis(failed++);
    }
    // The cause may have been fixed by the next attempt, for example a secret in a file.
    serveBarrier(List.of());
    events.close();
    stores.openEvents(mounts.get(0)).ifPresent(this::use);
    if (known != null) {
      String problem = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
      long now = leadership.clock().millis();
      PutEventSource.Builder next = named().setProblem(problem);
      if (!EventRows.mountIds(known).containsAll(next.getMountIdsList())) {
        // The next batch no longer sees that a mount has joined.
        next.setGapPending(true);
      }
      if (known.getProblem().isEmpty()) {
        next.setProblemMillis(now);
      }
      next.setInterrupted(monitor.isInterrupted(next, now));
      if (!next.build().equals(known)) {
        LOG.warn("Cannot read the event source {}: {}", source, problem);
        new InvalidationWriter(leadership).append(List.of(Records.of(next.build())));
        known = next.build();
      }
    }
    return BACKOFF.millis(failed++);
  }

  /** Whether these mounts name the source with the options that this reader uses. */
  boolean isOf(List<MountPoint> others) {
    return ways(mounts).equals(ways(others));
  }

  private static List<Object> ways(List<MountPoint> mounts) {
    return mounts.stream()
        .<Object>map(mount ->
            List.of(mount.mountId(), mount.storeUri(), mount.options(), mount.rootIdentity()))
        .toList();
  }

  /** The known state of the source, with the current mounts. */
  private PutEventSource.Builder named() {
    return known.toBuilder()
        .clearMountIds()
        .addAllMountIds(mounts.stream().map(MountPoint::mountId).toList());
  }

  /** Journals a batch; returns false if the batch must be read again. */
  private boolean take(Leadership leadership, StoreEvents.Batch batch) throws InterruptedException {
    Set<StoreChanged> changes;
    try (AppliedView view = leadership.view()) {
      if (!places.look(view)) {
        return false;
      }
      changes = places.changes(view, batch.changes());
    }
    long now = leadership.clock().millis();
    PutEventSource.Builder next =
        named()
            .clearCoveredMountIds()
            .addAllCoveredMountIds(places.covered())
            .setPosition(batch.position())
            .setChanges(known.getChanges() + batch.changes().size())
            .setClusterMillis(now);
    if (!untaken) {
      next.clearProblem().clearProblemMillis().clearInterrupted();
    }
    if (!changes.isEmpty()) {
      refused.delivered();
      next.setDeliveredMillis(now);
    }
    next.setWarning(
        events.warning().or(this::secretsProblem).or(() -> refused.warning(now)).orElse(""));

    next.setMountedChanges(known.getMountedChanges() + changes.size());
    Optional<AuditFindings.Result> missed = audit.missed(leadership, known.getComparedMillis());
    if (missed.isPresent() || known.getComparedMillis() == 0) {
      next.setComparedMillis(now);
    }
    Runnable judged;
    try (AppliedView view = leadership.view()) {
      boolean isBehind =
          events.hasMore()
              || batch.changes().size() >= MAX_CHANGES
              || events.backlog().orElse(0) > batch.changes().size();
      judged = monitor.update(view, next, changes, isBehind, now);
      refused.check(leadership, view, events, now);
      changes.addAll(unfinished.update(view, next, batch.changes(), now));
    }
    missed.ifPresent(
        found -> changes.addAll(found.everything() ? places.everything() : found.changes()));
    // The marks of a mount that joins the source can be older than the source's first event.
    changes.addAll(places.rootsExcept(EventRows.mountIds(known)));
    batch
        .gap()
        .ifPresent(why -> next.setGaps(known.getGaps() + 1).setGapReason(why).setGapPending(true));
    if (next.getGapPending() && now - next.getGapMillis() >= gapPauseMillis) {
      next.setGapPending(false).setGapMillis(now);
      changes.addAll(places.everything());
    }
    boolean news =
        !changes.isEmpty()
            || missed.isPresent()
            || batch.gap().isPresent()
            || !known.getProblem().equals(next.getProblem())
            || known.getEvidenceMillis() != next.getEvidenceMillis()
            || known.getMissed() != next.getMissed()
            || !known.getWarning().equals(next.getWarning())
            || known.getSuspectIndex() != next.getSuspectIndex()
            || !EventRows.mountIds(known).equals(EventRows.mountIds(next));
    if (!news && now - known.getClusterMillis() < POSITION_MILLIS) {
      unfinished.journaled();
      judged.run();
      return true;
    }
    PutEventSource row = next.build();
    boolean taken =
        new InvalidationWriter(leadership).journal(List.copyOf(changes), Records.of(row));
    if (taken) {
      unfinished.journaled();
      judged.run();
      missedChanges.inc(row.getMissed() - known.getMissed());
      gaps.inc(row.getGaps() - known.getGaps());
      known = row;
      count(batch);
    }
    return taken;
  }

  private Optional<String> secretsProblem() {
    return mounts.stream()
        .flatMap(mount ->
            WebhookSecrets.read(mount.options()).problem().stream()
                .map(problem -> mount.path() + ": " + problem.getMessage()))
        .findFirst();
  }

  private void count(StoreEvents.Batch batch) {
    received.inc(batch.changes().size());
    if (batch.gap().isPresent()) {
      LOG.info("Events from {} may be missing: {}", source, batch.gap().get());
    }
  }

  @Override
  public void close() {
    serveBarrier(List.of());
    audit.close();
    events.close();
    metrics.remove(MetricNames.EVENTS_BACKLOG, source);
  }
}
