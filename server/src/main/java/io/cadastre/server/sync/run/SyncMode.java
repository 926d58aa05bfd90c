package io.cadastre.server.sync.run;

/**
 * What a run does about the differences that it finds. No run applies only some of them: new files
 * beside deleted ones would be a state that the store never had.
 */
public enum SyncMode {
  /** Creates, updates, replaces and deletes entries. */
  COMPARE,
  /** Only reports what {@link #COMPARE} would do. */
  REPORT;

  /** False for a dry run, which journals nothing. */
  public boolean writes() {
    return this == COMPARE;
  }
}
