package io.cadastre.journal.apply;

import com.google.protobuf.Parser;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import java.util.Set;

/**
 * A feature's replicated state: its records, its rows, and an image of the rows that every view
 * holds in memory ({@link AppliedView#image}). {@link ReplicatedTables} lists all tables.
 *
 * <p>The apply thread reloads the whole image after each batch that changes it. A table must
 * therefore be bounded, and its image must change rarely. An implementation has no state of its
 * own.
 *
 * <p>To add a table, add a constant with the new format level to {@code Family}, just before STATE,
 * because the state hash depends on their order. Snapshots, backups and {@code journal verify} then
 * include the listed table.
 *
 * @param <T> the image; immutable
 */
public abstract class ReplicatedTable<T> {
  private final int formatLevel;
  private final Set<JournalRecord.KindCase> records;
  private final Family family;
  private final Parser<?> rowParser;

  /**
   * @param formatLevel the level that introduced the table. Below it, a record halts the replica
   * @param records the kinds of record that {@link #apply} receives
   */
  ReplicatedTable(
      int formatLevel, Set<JournalRecord.KindCase> records, Family family, Parser<?> rowParser) {
    this.formatLevel = formatLevel;
    this.records = records;
    this.family = family;
    this.rowParser = rowParser;
  }

  /**
   * Writes the effect of a record. Must be deterministic, and read only through the batch.
   *
   * @throws ApplyException if the record does not fit the state
   */
  abstract void apply(JournalRecord record, StoreBatch batch, ClusterState state);

  /** Whether a record, which is not applied yet, requires a new image. */
  boolean changesImage(JournalRecord record, StoreBatch batch) {
    return true;
  }

  /**
   * Builds the image from the committed rows. There are none below the table's format level.
   *
   * @throws io.cadastre.core.error.MetadataException CORRUPT if a row cannot be parsed
   */
  abstract T load(RowReader store);

  /**
   * Removes the rows that a new cluster must not inherit when it is restored from a backup. A
   * recovery of the same cluster does not call this, and neither does a restore below the table's
   * format level.
   */
  void resetInCopy(StoreBatch batch) {}

  final int formatLevel() {
    return formatLevel;
  }

  final Set<JournalRecord.KindCase> records() {
    return records;
  }

  /** The family of the rows. Rows in {@link Family#STATE} are not part of the state hash. */
  public final Family family() {
    return family;
  }

  /** Parses the value of a row. */
  public final Parser<?> rowParser() {
    return rowParser;
  }
}
