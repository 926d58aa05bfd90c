/**
 * {@code cadastre cross-cluster}: manages the peer clusters, which mount the same stores and report
 * their changes to each other. Open {@link io.cadastre.cli.crosscluster.CrossClusterStatusCommand}
 * first. Imported only by the root command. Invariant: every request goes to the leader of the
 * user's own cluster.
 */
package io.cadastre.cli.crosscluster;
