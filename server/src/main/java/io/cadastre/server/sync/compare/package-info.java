/**
 * Compares the entries of a store with those of the namespace. Open {@link
 * io.cadastre.server.sync.compare.MergeJoin} first: it pairs the entries of both sides by name.
 * {@link io.cadastre.server.sync.compare.Decider} turns each pair into a {@link
 * io.cadastre.server.sync.compare.SyncDecision}.
 *
 * <p>Used by {@code write} and {@code reconcile}. Invariant: nothing here sends a request to a
 * store, takes a lock or writes to the journal.
 */
package io.cadastre.server.sync.compare;
