package io.cadastre.journal.apply;

import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StoreBatch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lists every {@link ReplicatedTable}, passes records to their tables, and keeps the images
 * current. An instance is used by the apply thread.
 */
public final class ReplicatedTables {
  /** Register a new table here. */
  public static final List<ReplicatedTable<?>> ALL =
      List.of(ReadOnlyRow.TABLE, TokenRows.TABLE, EventRows.TABLE);

  /** Fails if two tables claim the same kind of record. */
  private static final Map<JournalRecord.KindCase, ReplicatedTable<?>> BY_RECORD =
      ALL.stream()
          .flatMap(table -> table.records().stream().map(kind -> Map.entry(kind, table)))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private final StoreBatch batch;
  private final ClusterState state;
  private final Set<ReplicatedTable<?>> changed = new LinkedHashSet<>(ALL);
  private Images images = new Images(new Object[ALL.size()]);

  /** The images of all tables at one state index. Immutable. */
  static final class Images {
    /** In the order of {@link #ALL}. */
    private final Object[] values;

    private Images(Object[] values) {
      this.values = values;
    }

    @SuppressWarnings("unchecked") // Each value comes from the load method of its table.
    <T> T of(ReplicatedTable<T> table) {
      return (T) values[position(table)];
    }
  }

  ReplicatedTables(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  /** Applies a record that {@link RecordApplier} does not apply itself. */
  void apply(JournalRecord record) {
    ReplicatedTable<?> table = BY_RECORD.get(record.getKindCase());
    if (table == null) {
      throw new ApplyException(
          name(record) + " belongs to no table in ReplicatedTables.ALL", state.stateIndex());
    }
    if (state.formatLevel < table.formatLevel()) {
      throw new ApplyException(name(record) + " is too new", state.stateIndex());
    }
    if (table.changesImage(record, batch)) {
      changed.add(table);
    }
    table.apply(record, batch, state);
  }

  /** The rows of a table were changed without one of its records. */
  void reload(ReplicatedTable<?> table) {
    changed.add(table);
  }

  /** See {@link ReplicatedTable#resetInCopy}. */
  void resetInCopy() {
    for (ReplicatedTable<?> table : ALL) {
      if (state.formatLevel >= table.formatLevel()) {
        table.resetInCopy(batch);
        changed.add(table);
      }
    }
  }

  /** Returns the images, and first reloads those that have changed. The batch must be committed. */
  Images images(RowReader store) {
    if (!changed.isEmpty()) {
      Object[] values = images.values.clone();
      changed.forEach(table -> values[position(table)] = table.load(store));
      changed.clear();
      images = new Images(values);
    }
    return images;
  }

  private static int position(ReplicatedTable<?> table) {
    int position = ALL.indexOf(table);
    if (position < 0) {
      throw new IllegalArgumentException(
          table.getClass().getSimpleName() + " is not in ReplicatedTables.ALL");
    }
    return position;
  }

  private static String name(JournalRecord record) {
    return JournalRecord.getDescriptor()
        .findFieldByNumber(record.getKindCase().getNumber())
        .getMessageType()
        .getName();
  }
}
