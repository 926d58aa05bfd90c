/**
 * Metadata sync: compares paths with their store and journals the differences. This package holds
 * the entry points. Open {@code AccessSync} first: it asks for the verdict on a read, and submits
 * what is due to the {@code SyncQueue}. {@code Loads}, {@code KeySyncs}, {@code InvalidationRuns}
 * and {@code ReadAhead} submit the other requests.
 *
 * <p>Each stage of a run imports only the stages after it in this list:
 *
 * <ol>
 *   <li>{@code engine}: drives one run on its threads
 *   <li>{@code plan}: chooses lookups, directory listings or key ranges
 *   <li>{@code reconcile}: turns responses into decisions
 *   <li>{@code ledger}: holds the run's deletes, and writes its marks
 *   <li>{@code write}: locks and journals decisions, and guards against mass deletes
 *   <li>{@code source} sends listing requests, and {@code compare} decides about one entry
 *   <li>{@code run}: the settings, target and progress that all stages share
 *   <li>{@code freshness}: decides whether a path is due
 * </ol>
 *
 * <p>Invariants: a sync never undoes a change that was made while it ran, and it never treats a
 * failed store request as a deletion.
 */
package io.cadastre.server.sync;
