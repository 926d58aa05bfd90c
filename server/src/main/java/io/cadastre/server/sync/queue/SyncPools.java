package io.cadastre.server.sync.queue;

import io.cadastre.server.sync.pool.ListingsAhead;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.pool.SyncPool;

/**
 * The thread pools of syncs.
 *
 * @param single for short runs over one path or directory, which readers wait for
 * @param recursive for runs over subtrees, which may take hours
 * @param invalidated for background runs over invalidated paths, which mostly wait for their rate
 *     limit and must not hold the threads of other runs
 * @param listings prefetches the pages of listings
 * @param pace throttles recursive runs
 */
public record SyncPools(
    SyncPool single,
    SyncPool recursive,
    SyncPool invalidated,
    ListingsAhead listings,
    SyncPace pace) {}
