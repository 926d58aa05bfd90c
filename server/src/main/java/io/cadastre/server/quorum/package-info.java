/**
 * This master as a member of its cluster. Open {@link io.cadastre.server.quorum.MasterRole} first:
 * it tracks whether this master leads.
 *
 * <ul>
 *   <li>Membership: {@link io.cadastre.server.quorum.MemberChanges} adds, promotes, demotes and
 *       removes members.
 *   <li>Status: {@link io.cadastre.server.quorum.QuorumStatus} reports on all members, and {@link
 *       io.cadastre.server.quorum.StateCheckService} compares their state hashes.
 *   <li>Leadership transfer: {@link io.cadastre.server.quorum.PreferredLeader} transfers by
 *       preference. The handover of an unfit leader is in {@code server.fitness}.
 *   <li>Connections to other masters: {@link io.cadastre.server.quorum.Dialer}.
 * </ul>
 *
 * <p>Used by {@code server.backup}, {@code server.fitness}, {@code server.checkpoint}, {@code
 * server.rpc}, {@code server.http} and {@code server.bootstrap}. Invariant: this package sends
 * requests to other masters but serves none; the gRPC services are in {@code server.rpc}.
 */
package io.cadastre.server.quorum;
