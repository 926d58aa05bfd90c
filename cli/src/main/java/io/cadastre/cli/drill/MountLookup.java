package io.cadastre.cli.drill;

/**
 * The lookup of one mount's root through one leader.
 *
 * @param round the round whose failover came before it; 0 before the first fault
 * @param detail why it failed or was skipped; otherwise empty
 */
record MountLookup(int round, String mount, String leader, Status status, String detail) {
  enum Status {
    OK,
    FAILED,
    /** It proves nothing about the store. */
    SKIPPED
  }
}
