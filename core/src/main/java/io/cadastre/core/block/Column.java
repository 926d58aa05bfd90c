package io.cadastre.core.block;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.EntryFields;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The attributes that differ between most entries, and so are not part of their style. */
public enum Column {
  ID(6, FileStatus.ID_FIELD_NUMBER, "id"),
  SIZE(7, FileStatus.SIZE_FIELD_NUMBER, "size"),
  CHILD_COUNT(8, FileStatus.CHILD_COUNT_FIELD_NUMBER, "childCount"),
  MODIFIED(9, FileStatus.MTIME_MILLIS_FIELD_NUMBER, "modifiedMillis", "modified"),
  CHANGED(10, FileStatus.CTIME_MILLIS_FIELD_NUMBER, "changedMillis", "changed"),
  CREATED(11, FileStatus.CREATED_MILLIS_FIELD_NUMBER, "createdMillis", "created"),
  SYNCED(12, FileStatus.SYNCED_MILLIS_FIELD_NUMBER, "syncedMillis", "synced"),
  CHANGE_INDEX(13, FileStatus.CHANGE_INDEX_FIELD_NUMBER, "changeIndex");

  /** All columns, by their ordinals. */
  public static final List<Column> ALL = List.of(values());

  final int tag;

  /** The number of its field in {@link FileStatus}. */
  final int statusField;

  @SuppressWarnings("ImmutableEnumChecker") // From List.of.
  private final List<String> jsonNames;

  Column(int tag, int statusField, String... jsonNames) {
    this.tag = tag;
    this.statusField = statusField;
    this.jsonNames = List.of(jsonNames);
  }

  /** The columns that these fields need. */
  static Set<Column> of(EntryFields fields) {
    Set<Column> needed = EnumSet.noneOf(Column.class);
    for (Column column : ALL) {
      for (String name : column.jsonNames) {
        if (fields.has(name)) {
          needed.add(column);
        }
      }
    }
    return needed;
  }
}
