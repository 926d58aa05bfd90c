/**
 * Finds out whether this master could serve as the leader, and moves leadership to a voter that is
 * clearly fitter. Start with {@link io.cadastre.server.cluster.fitness.Fitness}.
 *
 * <p>Each check is a {@code Probe} that may hang on its own thread. The {@code Watchdog} combines
 * their findings with the other voters' reports, {@code Rules} compares the masters, and {@code
 * Handovers} decides when leadership moves.
 *
 * <p>A wrong finding can only cause an election, or delay one. The exception is {@code OwnFiles},
 * which halts a master whose storage is gone.
 */
package io.cadastre.server.cluster.fitness;
