/**
 * A replica's in-memory caches of the inode store. Open {@link
 * io.cadastre.server.state.cache.DirectoryCache} first: it holds directories by parent and name,
 * for path resolution. {@link io.cadastre.server.state.cache.DirectoryFacts} holds the state of
 * each directory that the freshness check of a mounted path needs, and {@link
 * io.cadastre.server.state.cache.FileRows} the files that it reads most. {@link
 * io.cadastre.server.state.cache.BlockCache} holds the entries of listed directories.
 *
 * <p>The caches follow the applied records, on followers and on the leader: the applier invalidates
 * what it changes before it publishes the new state index. They are bounded, and an evicted entry
 * costs one read of the inode store, never a wrong result.
 *
 * <p>Imports {@code core}, {@code journal} and Caffeine; {@code server.transaction}, {@code
 * server.namespace} and {@code server.sync} may import it. Invariant: a cache returns for a view
 * exactly what that view's snapshot holds.
 */
package io.cadastre.server.state.cache;
