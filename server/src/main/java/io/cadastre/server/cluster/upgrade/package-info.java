/**
 * Brings the data of an older release to the oldest format level that this release serves; see
 * {@link io.cadastre.server.cluster.upgrade.Migration}.
 *
 * <p>Imports {@code server.cluster.quorum}, {@code server.transaction} and {@code journal}; used by
 * {@code server.bootstrap}. Invariant: no other package of the server plans a change or answers a
 * read from a state that is not migrated. So none checks for an older level, or for missing totals.
 */
package io.cadastre.server.cluster.upgrade;
