/**
 * This master as a member of its cluster. Open {@link io.cadastre.server.cluster.quorum.MasterRole}
 * first: it tracks whether this master leads.
 *
 * <ul>
 *   <li>Membership: {@link io.cadastre.server.cluster.quorum.MemberChanges} adds, promotes, demotes
 *       and removes members.
 *   <li>Status: {@link io.cadastre.server.cluster.quorum.QuorumStatus} reports on all members, and
 *       {@link io.cadastre.server.cluster.quorum.StateCheckService} compares their state hashes.
 *   <li>Leadership transfer: {@link io.cadastre.server.cluster.quorum.PreferredLeader} transfers by
 *       preference. The handover of an unfit leader is in {@code server.cluster.fitness}.
 *   <li>Connections to other masters: {@link io.cadastre.server.cluster.quorum.Dialer}.
 * </ul>
 *
 * <p>Used by {@code server.cluster.backup}, {@code server.cluster.fitness}, {@code
 * server.api.checkpoint}, {@code server.api.rpc}, {@code server.api.http} and {@code
 * server.bootstrap}. Invariant: this package sends requests to other masters but serves none; the
 * gRPC services are in {@code server.api.rpc}.
 */
package io.cadastre.server.cluster.quorum;
