/**
 * Metadata sync: compares paths with their store and journals the differences. Open {@code
 * service.AccessSync} first: it asks for the verdict on a read, and submits what is due to the
 * {@code SyncQueue}.
 *
 * <p>Each package imports only those after it in this list:
 *
 * <ol>
 *   <li>{@code task} and {@code event}: the leader's background work
 *   <li>{@code service}: the entry points for reads and changes
 *   <li>{@code trigger}: the other sources of runs; {@code keys}: a bucket's mount in key order
 *   <li>{@code queue}: starts runs, and shares them between callers
 *   <li>{@code engine}: drives one run on its threads
 *   <li>{@code plan}: chooses lookups, directory listings or key ranges
 *   <li>{@code reconcile}: turns responses into decisions
 *   <li>{@code ledger}: holds the run's deletes, and writes its marks
 *   <li>{@code write}: locks and journals decisions, and retains the attributes of deleted names
 *   <li>{@code source} sends listing requests, and {@code compare} decides about one entry
 *   <li>{@code run}: the settings, target and progress that all stages share
 *   <li>{@code freshness}: decides whether a path is due
 *   <li>{@code pool} and {@code buffer}: the threads and bounded queues of a run; {@code table}:
 *       the accesses to table formats that always sync
 * </ol>
 *
 * <p>Invariants: a sync never undoes a change that was made while it ran, and it never treats a
 * failed store request as a deletion.
 *
 * <p>Each job has one class, so extend that class instead of adding a second code path: {@code
 * MountFreshness} decides the interval, {@code SyncQueue} starts runs, {@code SpanJoin} joins a
 * listing with rows, and {@code Overrides} decides what overrides a mark.
 */
package io.cadastre.server.sync;
