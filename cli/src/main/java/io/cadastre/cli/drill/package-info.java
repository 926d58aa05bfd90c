/**
 * {@code cadastre drill}: a failover under a checked load, and the rehearsal of a restore. Open
 * {@link io.cadastre.cli.drill.Drill} first; {@link io.cadastre.cli.drill.CheckedDirectory} judges
 * the results. Invariant: a drill changes nothing outside its own new directory, and starts no
 * fault on a cluster that is not healthy.
 */
package io.cadastre.cli.drill;
