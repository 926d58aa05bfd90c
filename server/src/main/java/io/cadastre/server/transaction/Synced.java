package io.cadastre.server.transaction;

/**
 * Which of its due paths were synced before an attempt of a change. The store's own checks stand in
 * for the others. If such an attempt is refused, all paths are synced before the next one.
 */
public enum Synced {
  ALL,

  /** See {@link Operation#storeChecksNewPath}. */
  EXCEPT_NEW_PATHS,

  /** The store must also refuse the change if it has lost a known file or parent. */
  NOTHING
}
