/**
 * Tables with a transaction log: Delta, Iceberg, Hudi, Paimon, Lance and Spark's streaming file
 * sink. Engines combine a table's log with its data directories, so the two must not be of
 * different ages: with an old log, a vacuum deletes committed files; with old data directories, a
 * reader misses rows.
 *
 * <p>Open {@link io.cadastre.server.sync.table.TableRule} first. Everything here only reads a view.
 * {@code server.sync} and {@code server.namespace} may import it.
 */
package io.cadastre.server.sync.table;
