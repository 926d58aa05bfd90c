/**
 * Records what a run has compared. Open {@code Ledger} first: it holds the run's deletes, and
 * writes its marks. {@code Scan} tracks the directories that span several pages of one listing, and
 * {@code ScanPosition} the keys that a new leader would have to list.
 *
 * <p>Invariant: a directory gets a mark only if pages cover all of its keys, and all decisions
 * about it have been applied.
 */
package io.cadastre.server.sync.ledger;
