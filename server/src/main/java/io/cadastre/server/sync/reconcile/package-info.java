/**
 * Turns responses of a store into decisions. Open {@code Reconciler} first: it compares one page of
 * any listing, with a {@code SpanJoin} for each directory in it. {@code PathSync} compares single
 * paths by lookups.
 *
 * <p>Invariant: an entry is deleted only if a response covers every key that it can have.
 */
package io.cadastre.server.sync.reconcile;
