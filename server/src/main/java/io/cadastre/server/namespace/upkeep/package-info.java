/**
 * The leader's background tasks, which {@link io.cadastre.server.transaction.LeaderTasks} runs.
 *
 * <ul>
 *   <li>{@link io.cadastre.server.namespace.upkeep.Reclaimer} removes detached subtrees.
 *   <li>{@link io.cadastre.server.namespace.upkeep.OperationExpirer} removes old stored responses.
 *   <li>{@link io.cadastre.server.namespace.upkeep.IntentSettler} determines the outcome of store
 *       changes.
 *   <li>{@link io.cadastre.server.namespace.upkeep.TreeChanger} changes attributes recursively.
 * </ul>
 *
 * <p>Imports {@code server.transaction}, {@code server.sync}, {@code namespace.through}, {@code
 * namespace.operation}, {@code namespace.listing} and {@code journal}; used by {@code
 * server.bootstrap}. Invariant: each piece of work is bounded and journaled, so the next leader can
 * resume it.
 */
package io.cadastre.server.namespace.upkeep;
