/**
 * Decides whether a path must be compared with its store. Open {@code Freshness} first: it gives
 * the verdict on a read, from the settings in force ({@code SyncRules}), the last comparisons
 * ({@code Marks}) and the paths that are known to be absent ({@code AbsentPathCache}).
 *
 * <p>Invariants: only {@code Marks} reads marks, and nothing here sends a request to a store.
 */
package io.cadastre.server.sync.freshness;
