/**
 * Writes the decisions of a sync to the journal. Open {@link
 * io.cadastre.server.sync.write.SyncWriter} first: it batches decisions, and {@code SecondPass}
 * retries those whose entries were locked. {@link io.cadastre.server.sync.write.DeleteCollector}
 * holds deletes back until the listing is complete, and {@code Retention} keeps the attributes that
 * users had chosen for the deleted names.
 *
 * <p>Used by {@code reconcile} and {@code ledger}. Invariant: each decision is checked again under
 * the lock of its entry before it is journaled, so a sync never undoes a concurrent change.
 */
package io.cadastre.server.sync.write;
