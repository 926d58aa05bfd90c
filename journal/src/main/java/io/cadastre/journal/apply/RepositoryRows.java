package io.cadastre.journal.apply;

import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.journal.store.RowReader;
import java.util.Optional;

/**
 * The identity of the backup repository at each URI that this epoch has written to. The rows are in
 * the family {@code events}, which also holds positions in outside systems that a new epoch
 * forgets. No mount names them, so they are not event sources.
 *
 * <p>They need no format level. A leader of the previous release removes them, and the next newer
 * leader journals them again.
 */
public final class RepositoryRows {
  static final String PREFIX = "repository ";

  private RepositoryRows() {}

  public static Optional<String> find(RowReader rows, String uri) {
    return EventRows.find(rows, PREFIX + uri).map(PutEventSource::getPosition);
  }

  /** The record that remembers an identity. */
  public static JournalRecord put(String uri, String id) {
    return Records.of(PutEventSource.newBuilder().setName(PREFIX + uri).setPosition(id).build());
  }
}
