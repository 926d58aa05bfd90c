package io.cadastre.server.transaction;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * An open intent that runs in {@link Steps}, as its callers and other operations see it.
 * Thread-safe; only its steps and their {@link StepRunner} change it.
 */
public final class SteppedIntent {
  /** A change that is older than this at the end of a step is {@linkplain #isLengthy lengthy}. */
  private static final long LENGTHY_MILLIS = 2_000;

  private static final int MIB_SHIFT = 20;

  private final OpenIntent intent;
  private final LockRequest locks;
  private final boolean inherited;

  private volatile long quietNanos;
  private volatile IntentProgress progress;
  private volatile String pauseReason = "";
  private volatile boolean lengthy;
  private volatile boolean frozen;

  /**
   * @param quietNanos {@link System#nanoTime()} from which no request of an earlier leader can
   *     reach the store
   */
  SteppedIntent(OpenIntent intent, boolean inherited, long quietNanos) {
    this.intent = intent;
    this.locks = OpenIntents.locks(intent);
    this.inherited = inherited;
    this.quietNanos = quietNanos;
    this.progress = intent.getProgress();
  }

  /** As it was when this term opened or inherited it. */
  public OpenIntent intent() {
    return intent;
  }

  public boolean isInherited() {
    return inherited;
  }

  /** {@link System#nanoTime()} from which no request that was sent can reach the store. */
  public long quietNanos() {
    return quietNanos;
  }

  /** A request may reach the store until then. To callers, the wait counts as progress. */
  public void mayArriveUntil(long nanos) {
    if (nanos - quietNanos > 0) {
      quietNanos = nanos;
    }
  }

  /**
   * Whether it has run for so long that nobody should wait for its locks or its end. Syncs and
   * store events pass over its paths from then on, so its end must invalidate them. Changes only
   * between steps.
   */
  public boolean isLengthy() {
    return lengthy;
  }

  /**
   * Decides, before a step, whether the change pauses because the cluster is read-only.
   *
   * @param pausable whether it can pause in its current phase
   */
  public boolean freezes(ReadOnlyGate gate, boolean pausable) {
    frozen = pausable && gate.isOn();
    if (!frozen) {
      // Read again now that the gate counts this change as finishing.
      frozen = pausable && gate.isOn();
    }
    return frozen;
  }

  /** Whether it is paused because the cluster is read-only. */
  public boolean isFrozen() {
    return frozen;
  }

  public String user() {
    return intent.getEffect().getAnswer().getUser();
  }

  public boolean isRename() {
    return intent.getKind().equals(IntentKind.RENAME.name());
  }

  IntentProgress progress() {
    return progress;
  }

  boolean isAdvancing() {
    return pauseReason.isEmpty();
  }

  boolean excludes(LockRequest request) {
    return locks.excludes(request);
  }

  void stepEnded(IntentProgress next, String reason, long clusterMillis) {
    progress = next;
    pauseReason = reason;
    lengthy = isLengthyAt(clusterMillis);
  }

  boolean isLengthyAt(long clusterMillis) {
    return lengthy || clusterMillis - intent.getOpenedMillis() > LENGTHY_MILLIS;
  }

  /** The error for a caller that stops waiting while the change runs. */
  MetadataException stillRunning() {
    IntentProgress now = progress;
    String id =
        now.getPhaseValue()
            + "-"
            + (now.getEntries() + now.getKept() + now.getComparedAgain())
            + "-"
            + now.getCopiedBytes()
            + "-"
            + secondsUntilQuiet();
    return InFlightOperations.unknown("The " + name() + " is still running (" + text() + ")")
        .with(ErrorInfos.PROGRESS, text())
        .with(ErrorInfos.PROGRESS_ID, id);
  }

  /** The error for another operation that needs one of its locks. */
  MetadataException locked() {
    return new MetadataException(
        ErrorCode.LOCK_TIMEOUT,
        "The path is locked by a large rename or delete that is still running; nothing was done."
            + " `cadastre fs tasks` shows its progress");
  }

  /** For the list of tasks. */
  public RunningChange.Builder report() {
    IntentProgress now = progress;
    return RunningChange.newBuilder()
        .setPath(intent.getPaths(0))
        .setDestination(isRename() ? intent.getPaths(1) : "")
        .setUser(user())
        .setStartMillis(intent.getOpenedMillis())
        .setPhase(now.getPhase().name())
        .setEntries(now.getEntries())
        .setCopiedBytes(now.getCopiedBytes())
        .setProgress(text());
  }

  private String name() {
    return isRename() ? "rename" : "delete";
  }

  private long secondsUntilQuiet() {
    return Math.max(0, TimeUnit.NANOSECONDS.toSeconds(quietNanos - System.nanoTime()));
  }

  String text() {
    IntentProgress now = progress;
    long entries = now.getEntries();
    String done =
        switch (now.getPhase()) {
          case CHECKING, UNRECOGNIZED ->
              entries == 0
                  ? "checking the store"
                  : String.format(Locale.ROOT, "compared %,d entries", entries);
          case COPYING ->
              String.format(
                  Locale.ROOT,
                  "copied %,d objects, %,d MiB",
                  entries,
                  now.getCopiedBytes() >> MIB_SHIFT);
          case DELETING ->
              isRename()
                  ? String.format(
                      Locale.ROOT, "deleted %,d of %,d originals", entries, now.getCopiedEntries())
                  : String.format(Locale.ROOT, "deleted %,d entries", entries);
          case UNDOING -> String.format(Locale.ROOT, "undoing, deleted %,d copies", entries);
        };
    long seconds = secondsUntilQuiet();
    String reason = pauseReason;
    return done
        + (seconds > 0 && !reason.isEmpty() ? "; continues in " + seconds + " s" : "")
        + (reason.isEmpty() ? "" : "; " + reason);
  }
}
