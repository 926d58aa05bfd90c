package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.path.NamespacePath;
import java.util.List;

/**
 * The answer of a mutation.
 *
 * @param stateIndex at which it took effect, or was found to be so already
 * @param journaled false if the mutation had nothing to change and its answer is not stored
 * @param belowMarkers the entries that it has written in directories which may have a marker
 */
public record Applied(
    Done done, long stateIndex, long term, boolean journaled, List<NamespacePath> belowMarkers) {
  /** An answer that is in the journal. */
  public Applied(Done done, long stateIndex, long term, List<NamespacePath> belowMarkers) {
    this(done, stateIndex, term, true, belowMarkers);
  }

  /** The same answer, for another attempt of the call. */
  Applied repeated() {
    return new Applied(
        done.toBuilder().setRepeated(true).build(), stateIndex, term, journaled, belowMarkers);
  }
}
