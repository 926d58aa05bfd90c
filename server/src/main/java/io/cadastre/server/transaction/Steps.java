package io.cadastre.server.transaction;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import java.util.List;

/**
 * A store change that runs in bounded steps under one intent. {@link StepRunner} calls it on store
 * threads, one step at a time, and journals its progress before the next step.
 */
public interface Steps {

  /** What follows a step. */
  sealed interface Outcome {}

  /**
   * The next step can follow.
   *
   * @param records are journaled with the progress
   */
  record Continue(List<JournalRecord> records, List<Discovery> discoveries) implements Outcome {
    public Continue() {
      this(List.of(), List.of());
    }
  }

  /** The next step follows after a pause. */
  record Pause(String reason) implements Outcome {}

  /**
   * The store has made the change, and no request of it can still arrive.
   *
   * @param notice a warning for the caller; empty if there is none
   */
  record Done(Conclusion conclusion, String notice) implements Outcome {}

  /** The change has failed, and no request of it can still arrive. */
  record Failed(Conclusion conclusion, MetadataException error) implements Outcome {}

  /** Runs one step. Blocks for about a step's time, and at most for a few store deadlines. */
  Outcome next(Leadership leadership, SteppedIntent intent);

  /** What a new leader needs to resume after the last step. */
  IntentProgress progress();

  /** Frees what is kept open between two steps. Another step may still follow. */
  void release();
}
