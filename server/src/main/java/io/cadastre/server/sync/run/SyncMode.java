package io.cadastre.server.sync.run;

import io.cadastre.server.sync.freshness.Marks;
import java.util.function.BooleanSupplier;

/** What a run does about the differences that it finds. */
public enum SyncMode {
  /** Creates the missing entries, and leaves the known ones of a listed directory alone. */
  LOAD,
  /** Also updates, replaces and deletes known entries. */
  COMPARE,
  /** Only reports what {@link #LOAD} would do. */
  REPORT_MISSING,
  /** Only reports what {@link #COMPARE} would do. */
  REPORT;

  /** The mode of a load with these options. */
  public static SyncMode ofLoad(boolean force, boolean dryRun) {
    if (dryRun) {
      return force ? REPORT : REPORT_MISSING;
    }
    return force ? COMPARE : LOAD;
  }

  /**
   * The mode for the entries of one directory. Rows without a listing's mark come from lookups or
   * from a part of a listing. Adding to them could give a state that the store never had.
   *
   * @param listed whether the directory has that mark
   */
  public SyncMode forEntries(BooleanSupplier listed) {
    return compares() || listed.getAsBoolean() ? this : ofLoad(true, !writes());
  }

  /**
   * Whether a run decides about a name, and so may change it.
   *
   * @param row the namespace's entry; null if it has none
   */
  public boolean decides(byte[] row) {
    return row == null || compares();
  }

  /**
   * The time of the mark for a listing that began at a time. That of a load is too old for every
   * interval, because the load says nothing about the known entries.
   */
  public long markMillis(long millis) {
    return compares() ? Math.max(millis, Marks.OLDEST_MILLIS) : Marks.LOADED_MILLIS;
  }

  /** Whether a run verifies all that it passes, and so can replace marks and end a guard. */
  public boolean compares() {
    return this == COMPARE || this == REPORT;
  }

  /** False for a dry run, which journals nothing. */
  public boolean writes() {
    return this == LOAD || this == COMPARE;
  }
}
