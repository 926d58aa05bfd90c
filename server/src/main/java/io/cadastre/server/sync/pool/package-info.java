/**
 * The threads that syncs share. Open {@link io.cadastre.server.sync.pool.SyncPool} first: it
 * assigns threads so that no mount takes all of them. {@link io.cadastre.server.sync.pool.SyncPace}
 * throttles syncs while callers need the CPUs, {@link io.cadastre.server.sync.pool.InTurn} runs
 * many tasks a few at a time, and {@link io.cadastre.server.sync.pool.StoreWaiters} limits the
 * callers that wait for one store. Used by {@code server.sync} and {@code server.bootstrap}.
 */
package io.cadastre.server.sync.pool;
