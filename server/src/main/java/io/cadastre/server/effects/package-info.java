/**
 * What a change of a store means for everybody who has not seen it: invalidations, evidence,
 * notices for other mounts and peer clusters, and leases. Open {@link
 * io.cadastre.server.effects.Effects} first. It derives them from a change's records and its {@link
 * io.cadastre.server.effects.Ending}.
 *
 * <p>Imports {@code server.access}, {@code server.cache}, {@code server.mount}, {@code journal} and
 * {@code ufs.spi}. Invariant: it only plans records, and sends no request to a store.
 */
package io.cadastre.server.effects;
