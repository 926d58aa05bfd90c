package io.cadastre.server.sync.run;

/** What a run does about the differences that it finds. */
public enum SyncMode {
  /** Creates the missing entries, and leaves the known ones alone. */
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

  /** Whether known entries are compared. */
  public boolean compares() {
    return this == COMPARE || this == REPORT;
  }

  /** False for a dry run, which journals nothing. */
  public boolean writes() {
    return this == LOAD || this == COMPARE;
  }
}
