/**
 * `cadastre top` across the cluster: collects each member's recent and running calls, merges them,
 * and routes a cancellation to the member that runs the call. Open {@link
 * io.cadastre.server.api.top.ClusterTop} first. Used by `server.api.rpc` and `server.api.http`.
 * Invariant: a report needs no leader, and names each member whose data it lacks.
 */
package io.cadastre.server.api.top;
