package io.cadastre.server.transaction;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Effects;
import java.util.List;

/**
 * The end of a change, before it is journaled.
 *
 * @param belowMarkers see {@link Applied#belowMarkers}
 */
public record Concluded(List<JournalRecord> records, List<NamespacePath> belowMarkers) {
  /** Concludes a change to which the store has responded. Call it under the change's locks. */
  public static Concluded of(
      Leadership leadership, List<JournalRecord> planned, Conclusion conclusion) {
    try (AppliedView view = leadership.view()) {
      Effects effects = leadership.effects(view);
      return new Concluded(
          effects.concluded(planned, conclusion),
          leadership.markers().note(effects.objects(planned, conclusion)));
    }
  }
}
