package io.cadastre.cli.drill;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * One fault and its effects.
 *
 * @param atMillis when the fault began, on the {@link Timeline}
 * @param failover the first term of another master; empty if there was none
 * @param returnMillis the time from the fault until the old leader served reads again; empty if it
 *     did not
 */
record Round(
    String fault,
    String oldLeader,
    long atMillis,
    Optional<Timeline.Term> failover,
    long writePauseMillis,
    long readPauseMillis,
    OptionalLong returnMillis) {}
