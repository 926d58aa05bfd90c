package io.cadastre.journal.record;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Versions of the journal format. Each entry carries the version of its layout. A cluster also has
 * a format level, which determines the kinds of record that its leader may write. A journaled
 * record raises the level once every member has announced that it supports the new one. A level is
 * named here while a master can serve below it, and afterwards in {@code OldLevels}.
 *
 * <p>Prefer a new field to a new kind of record, if its absence keeps the old meaning. Otherwise
 * add a message to {@code JournalRecord.kind}, name a new level here, raise {@code LEVEL}, and add
 * it to {@code RELEASES}. Below that level, the operation must fail with UNSUPPORTED, and name
 * {@code cadastre quorum finalize-upgrade}. Implement the effect in a {@code ReplicatedTable}, or
 * for large state in {@code TreeRows} or {@code RecordApplier} with a factory in {@code Records}.
 * Let {@code RandomJournal} write the record, and add a storage directory as {@code
 * GoldenFormatTest} explains. Never regenerate an existing one.
 */
public final class FormatVersion {
  /**
   * The layout of {@code JournalEntry} that this release writes, and the newest that it applies.
   */
  public static final int ENTRY = 1;

  /** Layout of a {@code JournalEntry} that holds another one, packed; see {@link EntryCodec}. */
  public static final int PACKED_ENTRY = 2;

  /** The newest format level that this version supports. */
  public static final int LEVEL = 15;

  /** The releases by the newest level that they support. */
  private static final NavigableMap<Integer, String> RELEASES =
      new TreeMap<>(
          Map.of(6, "0.1.0", 10, "0.2.0", 12, "0.3.0", 13, "0.4.0", 14, "0.5.0", 15, "0.6.0"));

  /** From this level on, a new leader may repeat a change while its paths have a guard. */
  public static final int REPEATED_CHANGES = 15;

  private FormatVersion() {}

  /** The oldest release that supports a level up to {@link #LEVEL}. */
  public static String oldestRelease(int level) {
    return RELEASES.ceilingEntry(level).getValue();
  }
}
