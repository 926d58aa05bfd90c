/**
 * What a change of a store means for everybody who has not seen it: invalidations, evidence,
 * notices for other mounts and peer clusters, and leases. Open {@link
 * io.cadastre.server.transaction.effects.Effects} first. It derives them from a change's records
 * and its {@link io.cadastre.server.transaction.effects.Ending}.
 *
 * <p>Imports {@code server.transaction.access}, {@code server.state.cache}, {@code
 * server.state.mount}, {@code journal} and {@code ufs.spi}. Invariant: it only plans records, and
 * sends no request to a store.
 */
package io.cadastre.server.transaction.effects;
