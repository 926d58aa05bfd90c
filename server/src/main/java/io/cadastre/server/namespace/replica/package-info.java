/**
 * Reads on any master. Open {@link io.cadastre.server.namespace.replica.ReplicaReads} first: it
 * decides when a read may be answered, and from which state. Invariants: a follower shows only
 * states that the leader has already published, and a linearizable read relies only on a ReadIndex
 * request that was sent after the read arrived.
 */
package io.cadastre.server.namespace.replica;
