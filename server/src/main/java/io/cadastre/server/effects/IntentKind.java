package io.cadastre.server.effects;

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
  SET_ATTRIBUTES;

  /** Whether what lies below a store path changes with it. */
  boolean changesAllBelow() {
    return this == DELETE_RECURSIVE || this == RENAME;
  }
}
