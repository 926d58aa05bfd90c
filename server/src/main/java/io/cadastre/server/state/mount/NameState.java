package io.cadastre.server.state.mount;

/**
 * The state of a name in a directory of a mount. {@link NameStates} decides it, and
 * docs/internals/sync-rules.md says what each operation does in each state.
 */
public enum NameState {
  /** The store and the namespace have it. */
  PRESENT,
  /** The store lacks it, and nothing keeps its row if it has one. */
  ABSENT,
  /** Only the store has it. */
  NOT_LOADED,
  /** The mount leaves it out. The store may have it, so it keeps its permissions. */
  EXCLUDED,
  /**
   * A directory that stays without its store: for a mount, for permissions that a user has chosen,
   * or for the upload of its first file.
   */
  KEPT,
  /** A file that a client is writing. A sync changes it only if the store has a finished one. */
  INCOMPLETE,
  /** The store has it, and the namespace cannot hold it. */
  SKIPPED
}
