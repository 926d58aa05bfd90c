/**
 * What the leader does by itself, as tasks that {@link io.cadastre.server.transaction.LeaderTasks}
 * runs: {@link io.cadastre.server.namespace.upkeep.Reclaimer} removes detached subtrees, {@link
 * io.cadastre.server.namespace.upkeep.OperationExpirer} old answers, {@link
 * io.cadastre.server.namespace.upkeep.IntentSettler} finds out what became of store changes, {@link
 * io.cadastre.server.namespace.upkeep.TreeChanger} makes recursive changes of attributes, {@link
 * io.cadastre.server.namespace.upkeep.FormatRaiser} raises the format after an upgrade, {@link
 * io.cadastre.server.namespace.upkeep.TotalsCounter} counts existing rows for the totals. Imports
 * `server.transaction`, `server.sync`, `namespace.through`, `namespace.operation`,
 * `namespace.listing` and `journal`; used by `server.bootstrap`. Invariant: a piece of work is
 * bounded, journaled, and can be taken up by the next leader where it was left.
 */
package io.cadastre.server.namespace.upkeep;
