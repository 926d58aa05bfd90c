/**
 * Exchanges store changes with peer clusters. Open {@link
 * io.cadastre.server.namespace.crosscluster.PeerFollower} first: the leader polls each cluster that
 * mounts the same stores for the changes after its journaled position. {@link
 * io.cadastre.server.namespace.crosscluster.ChangeSource} serves those requests. A reported change
 * only invalidates its path, which a sync then compares with the store.
 *
 * <p>Nothing here delays a caller. The network code is in {@code server.api.rpc}.
 */
package io.cadastre.server.namespace.crosscluster;
