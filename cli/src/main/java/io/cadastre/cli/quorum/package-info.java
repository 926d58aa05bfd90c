/**
 * {@code cadastre quorum}: the members of the cluster. Open {@link
 * io.cadastre.cli.quorum.QuorumInfoCommand} first. Imported only by the root command. Invariant: it
 * shows the leader's view. To see masters that have no leader, use {@code local status} or {@code
 * report}.
 */
package io.cadastre.cli.quorum;
