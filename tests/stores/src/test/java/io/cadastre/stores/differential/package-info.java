/**
 * The differential test of the Hadoop client: the store's own client is the oracle for {@code
 * cadastre://}. Open {@code Run} first. {@code Generator} draws a {@code Tree} and each {@code
 * Call}, {@code Step} judges the two outcomes, and {@code Failure} shrinks a failing sequence.
 *
 * <p>For copies and moves, open {@code TransferRun}: it runs a {@code Scenario}, and {@code
 * Conservation} judges what is left.
 *
 * <p>Both sides hold the same tree before each call. The test inspects them without Cadastre, so
 * only the calls load the namespace. Nobody imports this package.
 */
package io.cadastre.stores.differential;
