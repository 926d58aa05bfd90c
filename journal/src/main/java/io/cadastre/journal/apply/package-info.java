/**
 * Turns committed entries into rows. Open {@link io.cadastre.journal.apply.ApplyEngine} first: it
 * applies entries in batches and publishes each new state. {@code RecordApplier} defines the effect
 * of each record, and readers hold an {@link io.cadastre.journal.apply.AppliedView}.
 *
 * <p>Imports {@code journal.record}, {@code journal.store} and {@code core}. May be imported by
 * {@code journal.raft}, {@code journal.snapshot}, and by the server for views and listeners.
 * Invariant: no other package writes the inode store, and the result depends only on the log, never
 * on how entries were batched.
 */
package io.cadastre.journal.apply;
