package io.cadastre.server.transaction;

import io.cadastre.core.error.MetadataException;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs store changes on the stores' threads: under an intent ({@link IntentRun}), or without one if
 * the store is only read. Thread-safe; never blocks the calling thread.
 */
public final class StoreChangeRunner implements StoreChanges {
  private static final Logger LOG = LoggerFactory.getLogger(StoreChangeRunner.class);

  private final StoreExecutor stores;
  private final ReadGate gate;
  private final IntentJournal journal;
  private final Failpoints failpoints;
  private final long storeDeadlineNanos;

  /**
   * @param storeDeadlineNanos longest time that one request to a store takes before it is given up
   */
  public StoreChangeRunner(
      StoreExecutor stores,
      ReadGate gate,
      IntentJournal journal,
      Failpoints failpoints,
      long storeDeadlineNanos) {
    this.stores = stores;
    this.gate = gate;
    this.journal = journal;
    this.failpoints = failpoints;
    this.storeDeadlineNanos = storeDeadlineNanos;
  }

  @Override
  public CompletableFuture<Applied> run(
      Leadership leadership, CallContext call, StoreChange change, LockedPaths held) {
    LockedOutcome outcome = new LockedOutcome(held, new CompletableFuture<>());
    try {
      stores.checkRoom(change.mountId(), call.caller().share());
      if (change instanceof StoreWrite write) {
        new IntentRun(
                leadership,
                call,
                write,
                outcome,
                new IntentRun.Tools(stores, gate, journal, failpoints, storeDeadlineNanos))
            .open();
      } else {
        stores.execute(
            change.mountId(),
            call.caller().share(),
            () -> read(leadership, call, (StoreRead) change, outcome));
      }
    } catch (MetadataException e) {
      outcome.failed(e);
    } catch (RuntimeException | Error e) {
      outcome.failed(MetadataExceptions.unwrap(e));
      LOG.error("Planning a store change failed with an internal error: {}", change, e);
    }
    return outcome.answer();
  }

  private static void read(
      Leadership leadership, CallContext call, StoreRead change, LockedOutcome outcome) {
    StoreRead.Result result;
    Concluded effect;
    try {
      result = change.read(new StoreCall(leadership, call.deadlineNanos()));
      effect = Concluded.of(leadership, result.effect().records(), result.conclusion());
    } catch (MetadataException e) {
      outcome.failed(e);
      return;
    } catch (RuntimeException | Error e) {
      outcome.failed(MetadataExceptions.unwrap(e));
      LOG.error("Reading a store failed with an internal error: {}", change, e);
      return;
    }
    outcome.journal(leadership, call, effect, result.effect().done());
  }
}
