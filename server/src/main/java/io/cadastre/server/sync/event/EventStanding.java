package io.cadastre.server.sync.event;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.PutEventSource;
import java.util.List;
import java.util.stream.Collectors;

/** The journaled state of an event source, which is the same on every master. Immutable. */
public record EventStanding(PutEventSource row) {
  /** This many changes outside all mounts, and none inside, indicate a wrong source. */
  private static final int MANY_ELSEWHERE = 10;

  /**
   * What is known about the delivery of events. The names in lower case are API. Later ones are
   * worse.
   */
  public enum State {
    WORKING,
    /** It has never reported a change on a mount, and there is no evidence against it. */
    UNPROVEN,
    FAILING
  }

  public static List<EventStanding> all(AppliedView view) {
    return EventRows.all(view).stream().map(EventStanding::new).toList();
  }

  /** Whether a mount gets its events from this source. */
  public boolean serves(long mountId) {
    return EventRows.mountIds(row).contains(mountId);
  }

  public State state() {
    if (EventRows.isFailing(row)) {
      return State.FAILING;
    }
    return EventRows.isProven(row) ? State.WORKING : State.UNPROVEN;
  }

  /** The most serious problem, with its remedy; empty if there is none. */
  public String problem() {
    if (state() != State.FAILING) {
      return readProblem();
    }
    String failing = "the event source " + row.getName() + " is failing: ";
    if (row.getInterrupted()) {
      return failing + "it cannot be read: " + row.getProblem();
    }
    return failing
        + row.getFailure()
        + (row.getWarning().isEmpty() ? "" : "; " + row.getWarning())
        + (row.getDeliveredMillis() > row.getEvidenceMillis()
            ? ". Events have arrived since, so the warning ends unless more changes are missed"
            : ". Check the store's notifications, and then write an object to the store, or run `cadastre fs check-mount --test-writes` on a writable mount");
  }

  /** The {@link #problem} of a failing source, with its mounts. */
  public String failure(AppliedView view) {
    return problem()
        + ". Meanwhile, these mounts are exact unless they have a positive sync interval: "
        + view.mounts().all().stream()
            .filter(mount -> serves(mount.mountId()))
            .map(mount -> mount.path().toString())
            .collect(Collectors.joining(", "));
  }

  /** Why the source cannot be read, or may be incomplete; empty if there is no such reason. */
  public String readProblem() {
    if (!row.getProblem().isEmpty()) {
      return "the event source " + row.getName() + " cannot be read: " + row.getProblem();
    }
    if (!row.getWarning().isEmpty()) {
      return "the event source " + row.getName() + " may be incomplete: " + row.getWarning();
    }
    return row.getChanges() >= MANY_ELSEWHERE && row.getMountedChanges() == 0
        ? "none of the "
            + row.getChanges()
            + " changes that "
            + row.getName()
            + " reported is under a mount; check that it is the right event source"
        : "";
  }
}
