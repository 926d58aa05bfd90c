package io.cadastre.server.transaction.effects;

/** How a change of a store has ended. {@link Effects#concluded} turns it into records. */
public enum Ending {
  /** The store is as it was. */
  NOT_APPLIED,
  /** The store has confirmed the change, whose requests have checked what they replaced. */
  CONFIRMED,
  /** The store was only read. The entries that the change creates were there before it. */
  OBSERVED,
  /** The response was lost, and the store shows the result. Other programs may have added to it. */
  SETTLED,
  /** The change has run in steps for so long that syncs and events have passed over its paths. */
  STEPPED,
  /** A rename is complete at its destination, but entries remain at its source. */
  LEFT_AT_SOURCE,
  /** The store may have any part of the change. */
  ABANDONED,
  /** A rename was abandoned, and has left copies at a destination that was free. */
  LEFT_AT_DESTINATION
}
