package io.cadastre.server.namespace;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.WebhookSecrets;
import io.cadastre.server.sync.event.EventStanding;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks that a mount's events arrive. If the run has written to a store with a webhook, one of
 * those writes must arrive. Otherwise the check reports the state of the event source.
 */
final class DeliveryCheck {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Leaves the time to report a missing event, instead of a timeout of the check. */
  private static final long MARGIN_MILLIS = 1_000;

  private static final String REMEDY =
      "Point the store's notifications at the webhook; see 'Store events' in the manual";

  private static final String UNTESTED =
      "This check has written nothing, so write a file directly to the store, and check again";

  private final Leadership leadership;
  private final MountPoint mount;
  private final long beginIndex;

  /** Create it before the run writes. */
  DeliveryCheck(Leadership leadership, MountPoint mount) {
    this.leadership = leadership;
    this.mount = mount;
    try (AppliedView view = leadership.view()) {
      this.beginIndex = view.stateIndex();
    }
  }

  void run(CheckRun run) {
    boolean webhook = mount.options().stream().anyMatch(WebhookSecrets::isOption);
    if (webhook && !run.claimed().isEmpty()) {
      run.check("delivery", deadline -> await(run.scratch(), deadline));
    } else if (webhook || source().isPresent()) {
      run.check(
          "delivery",
          deadline ->
              received((webhook ? REMEDY : "Check the store's notifications") + ". " + UNTESTED));
    }
  }

  private Optional<EventStanding> source() {
    try (AppliedView view = leadership.view()) {
      return EventStanding.all(view).stream()
          .filter(source -> source.serves(mount.mountId()))
          .max(Comparator.comparing(EventStanding::state));
    }
  }

  private Finding received(String remedy) {
    EventStanding source = source().orElse(new EventStanding(PutEventSource.getDefaultInstance()));
    return switch (source.state()) {
      case FAILING -> Finding.failed("Events do not arrive reliably: " + source.problem(), remedy);
      case UNPROVEN -> Finding.warning("The event source has reported no change yet", remedy);
      case WORKING ->
          Finding.ok(
              "The event source has reported "
                  + source.row().getMountedChanges()
                  + (source.row().getMountedChanges() == 1 ? " change" : " changes")
                  + ", and is not known to be failing");
    };
  }

  private Finding await(String scratch, StoreDeadline deadline) {
    while (!hasArrived(scratch)) {
      if (deadline.remainingMillis() < MARGIN_MILLIS || Thread.currentThread().isInterrupted()) {
        return Finding.failed("No event for the test writes has arrived", REMEDY);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    String delivered = "The store has delivered an event for the test writes";
    return source()
        .filter(source -> source.state() == EventStanding.State.FAILING)
        .map(source ->
            Finding.warning(
                delivered + ", but " + source.problem(),
                "If the warning stays, the store omits some events; set a sync interval"))
        .orElse(Finding.ok(delivered));
  }

  private boolean hasArrived(String scratch) {
    try (AppliedView view = leadership.view();
        RowCursor rows = view.scan(Family.CHANGES, KeyLayout.change(beginIndex, 0), null)) {
      while (rows.valid() && !StoreChanged.parseFrom(rows.value()).getPath().contains(scratch)) {
        rows.next();
      }
      return rows.valid();
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored change cannot be parsed", e);
    }
  }
}
