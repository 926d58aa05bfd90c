/**
 * The store's side of mutations on writable mounts. Open {@link
 * io.cadastre.server.namespace.through.StoreChangePlanner} to see how a change is made. {@link
 * io.cadastre.server.namespace.through.IntentResolver} determines an unknown outcome from the
 * journaled intent and the store's state, on whichever master leads.
 *
 * <p>Imports {@code server.transaction}, {@code server.state.mount}, {@code namespace.operation},
 * {@code journal.record} and {@code ufs.spi}; used by {@code namespace.upkeep} and {@code
 * server.bootstrap}. Invariant: a request that changes a store is sent only under an open intent,
 * and just after a successful check of the leader's lease.
 */
package io.cadastre.server.namespace.through;
