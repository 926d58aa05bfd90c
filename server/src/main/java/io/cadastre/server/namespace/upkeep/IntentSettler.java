package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.namespace.through.Finding;
import io.cadastre.server.namespace.through.IntentResolver;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.Concluded;
import io.cadastre.server.transaction.IntentJournal;
import io.cadastre.server.transaction.LateRequests;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.StepRunner;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreExecutor;
import io.cadastre.server.transaction.UnsettledIntent;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines and journals the outcome of store changes whose outcome is unknown, from this leader
 * or an earlier one. Their paths stay locked until then. The finding "done" is trusted immediately.
 * Any other is trusted only when no request can still reach the store: its timeout has passed, and
 * no request of this process is stuck in the store. A new leader does not wait for that if it can
 * complete the change under a guard ({@link LateRequests}).
 *
 * <p>It also resumes the changes that run in steps, after a failover or a pause.
 *
 * <p>The settler also waits for late requests if the store may have looked the same before the
 * change, as after setting attributes that the inode already had. It cannot see who has caused a
 * state, so it adopts a directory that another program has created.
 */
public final class IntentSettler implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(IntentSettler.class);
  private static final long PERIOD_MILLIS = 20;

  private final StoreExecutor stores;
  private final IntentResolver resolver;
  private final IntentJournal journal;
  private final long storeDeadlineNanos;

  /**
   * @param storeDeadlineNanos the timeout of one request to a store
   */
  public IntentSettler(
      StoreExecutor stores,
      IntentResolver resolver,
      IntentJournal journal,
      long storeDeadlineNanos) {
    this.stores = stores;
    this.resolver = resolver;
    this.journal = journal;
    this.storeDeadlineNanos = storeDeadlineNanos;
  }

  @Override
  public String name() {
    return "settle-intents";
  }

  @Override
  public long runOnce(Leadership leadership) {
    for (UnsettledIntent unsettled : leadership.intents().takeDue()) {
      try {
        stores.execute(
            unsettled.intent().getMountId(),
            User.ADMINISTRATION,
            () -> settle(leadership, unsettled));
      } catch (MetadataException e) {
        unsettled.again(e.getMessage());
      }
    }
    leadership
        .intents()
        .late()
        .sweep(
            leadership,
            journal,
            id -> mount(leadership, id).filter(resolver::hasStuckRequests).isPresent());
    return PERIOD_MILLIS;
  }

  private static Optional<MountPoint> mount(Leadership leadership, long id) {
    try (AppliedView view = leadership.view()) {
      return view.mounts().byId(id);
    }
  }

  private void settle(Leadership leadership, UnsettledIntent unsettled) {
    try {
      if (unsettled.stepped().isPresent()) {
        unsettled.runner().orElseGet(() -> resume(leadership, unsettled)).step();
      } else {
        ask(leadership, unsettled);
      }
    } catch (RuntimeException | Error e) {
      LOG.error("Cannot resolve an intent because of an internal error: {}", unsettled.intent(), e);
      unsettled.again("internal error, see the master's log");
    }
  }

  private StepRunner resume(Leadership leadership, UnsettledIntent unsettled) {
    Steps steps = resolver.resume(unsettled.stepped().orElseThrow());
    return new StepRunner(leadership, unsettled, steps, User.ADMINISTRATION, stores, journal);
  }

  private void ask(Leadership leadership, UnsettledIntent unsettled) {
    OpenIntent intent = unsettled.intent();
    Optional<MountPoint> mount = mount(leadership, intent.getMountId());
    if (mount.isEmpty()) {
      giveUp(
          leadership,
          unsettled,
          new Finding.GivenUp(Conclusion.of(Ending.NOT_APPLIED), "its mount no longer exists"));
      return;
    }
    // Check this before the store: a request that is stuck now may finish before its response.
    boolean stuck = resolver.hasStuckRequests(mount.get());
    boolean mayStillArrive = stuck || unsettled.mayStillArrive(System.nanoTime());
    StoreCall call =
        new StoreCall(leadership, System.nanoTime() + storeDeadlineNanos, intent.getUser());
    Finding finding =
        resolver.look(mount.get(), intent, call, mayStillArrive && !stuck && unsettled.mayRepeat());
    if (finding instanceof Finding.Repeatable repeatable) {
      finding = repeat(leadership, unsettled, repeatable);
    }
    if (mayStillArrive && !(finding instanceof Finding.Done)) {
      unsettled.again(
          finding instanceof Finding.Unknown unknown
              ? unknown.reason()
              : "a request to the store may still be in flight");
      return;
    }
    if (finding instanceof Finding.Half half) {
      finding = resolver.forward(half);
    }
    conclude(leadership, unsettled, finding);
  }

  private Finding repeat(
      Leadership leadership, UnsettledIntent unsettled, Finding.Repeatable change) {
    try {
      unsettled.beginRepetition(leadership);
    } catch (MetadataException e) {
      return new Finding.Unknown(e.getMessage());
    }
    boolean done = false;
    try {
      Finding finding = resolver.repeat(change);
      done = finding instanceof Finding.Done;
      return finding;
    } finally {
      if (!done) {
        unsettled.repetitionFailed(System.nanoTime() + storeDeadlineNanos);
      }
    }
  }

  private void conclude(Leadership leadership, UnsettledIntent unsettled, Finding finding) {
    OpenIntent intent = unsettled.intent();
    if (finding instanceof Finding.Done done) {
      LOG.info(
          "Resolved a change with an unknown outcome; the store applied it: {} {}",
          intent.getKind(),
          intent.getPathsList());
      journal.done(leadership, unsettled, concluded(leadership, intent, done.conclusion()));
    } else if (finding instanceof Finding.NotDone) {
      LOG.info(
          "Resolved a change with an unknown outcome; the store did not apply it: {} {}",
          intent.getKind(),
          intent.getPathsList());
      journal.notDone(
          leadership,
          unsettled,
          List.of(),
          new MetadataException(
              ErrorCode.STORE_UNAVAILABLE,
              "The store did not apply the change: " + unsettled.reason()));
    } else if (finding instanceof Finding.GivenUp givenUp) {
      giveUp(leadership, unsettled, givenUp);
    } else if (finding instanceof Finding.Unknown unknown) {
      unsettled.again(unknown.reason());
    } else {
      unsettled.again("it was only partly applied");
    }
  }

  private void giveUp(Leadership leadership, UnsettledIntent unsettled, Finding.GivenUp givenUp) {
    OpenIntent intent = unsettled.intent();
    LOG.warn(
        "Abandoned a store change; its paths will be synced on the next access: {} {}: {}",
        intent.getKind(),
        intent.getPathsList(),
        givenUp.reason());
    journal.notDone(
        leadership,
        unsettled,
        concluded(leadership, intent, givenUp.conclusion()).records(),
        new MetadataException(
                ErrorCode.OUTCOME_UNKNOWN,
                "The store may have applied all or part of the change; check the path before you"
                    + " retry")
            .with(ErrorInfos.GIVEN_UP, givenUp.reason()));
  }

  private static Concluded concluded(
      Leadership leadership, OpenIntent intent, Conclusion conclusion) {
    return Concluded.of(leadership, intent.getEffect().getRecordsList(), conclusion);
  }
}
