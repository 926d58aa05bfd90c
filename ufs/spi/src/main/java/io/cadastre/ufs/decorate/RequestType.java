package io.cadastre.ufs.decorate;

/** The kinds of store request that decorators treat differently. */
enum RequestType {
  /** Reads the identity of the root. */
  IDENTITY,
  /**
   * Looks up paths. For a single one, the store reports a failure in the result, and does not
   * throw.
   */
  LOOKUP,
  /** Opens the listing of a directory. */
  LISTING,
  /** Opens a flat listing. */
  FLAT_LISTING,
  /** Reads a page of either kind of listing. */
  PAGE,
  /** Finds keys at which a flat listing can be split. */
  SPLIT,
  /** Checks whether a rename is half done. It only reads, but as a part of a mutation. */
  RENAME_CHECK,
  /** Changes the store. */
  MUTATION
}
