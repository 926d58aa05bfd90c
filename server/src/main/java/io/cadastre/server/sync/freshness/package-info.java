/**
 * Decides whether a path must be compared with its store. Open {@link
 * io.cadastre.server.sync.freshness.StoreNeeds} first: it combines the interval and load type in
 * force ({@link io.cadastre.server.sync.freshness.SyncRules}), the time of the last comparison
 * ({@link io.cadastre.server.sync.freshness.Freshness}) and the paths known to be absent ({@link
 * io.cadastre.server.sync.freshness.AbsentPathCache}). {@link
 * io.cadastre.server.sync.freshness.MarkBuffer} holds the sync marks that are not yet in the
 * journal.
 *
 * <p>Of the other stages of the sync, it imports only `table`. Invariant: nothing here sends a
 * request to a store.
 */
package io.cadastre.server.sync.freshness;
