package io.cadastre.server.transaction.effects;

/** The kinds of intent, by the names under which they are journaled. Never renamed. */
public enum IntentKind {
  /** Store paths: the directories to make, topmost first. */
  MKDIR,
  /** One store path: a file or an empty directory. */
  DELETE,
  /** Store paths: files. */
  DELETE_FILES,
  /** One store path: a directory with all that is below it. */
  DELETE_RECURSIVE,
  /** Two store paths: source and destination; what the destination has before is removed. */
  RENAME,
  /** One store path; the state after holds the attributes. */
  SET_ATTRIBUTES,
  /** Store paths: directories whose markers are written or deleted. No entry changes. */
  MARKERS,
  /** No change, but the guard of one that a new leader has repeated. */
  LATE_REQUESTS;

  /** Whether it removes the entries at its store paths, or may do so in an undo. */
  public boolean removesEntries() {
    return this == DELETE || this == DELETE_FILES || changesAllBelow();
  }

  /** Whether what lies below a store path changes with it. */
  boolean changesAllBelow() {
    return this == DELETE_RECURSIVE || this == RENAME;
  }
}
