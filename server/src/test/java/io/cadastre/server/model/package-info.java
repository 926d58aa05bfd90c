/**
 * Checks the whole cluster against a model of the namespace, in a deterministic simulation. Open
 * {@link io.cadastre.server.model.ModelRun} first: it runs the steps of a {@link
 * io.cadastre.server.model.Scenario} on a {@link io.cadastre.server.model.SimulatedCluster} and
 * compares every answer with {@link io.cadastre.server.model.Namespace}.
 *
 * <ul>
 *   <li>Entry points: {@code Simulate} and {@code SimulationTest} start a {@code
 *       SimulationProcess}, whose main class is {@code SimulationWorker}.
 *   <li>Generation: {@code Drawing} draws the operations and {@code FaultSchedule} the faults.
 *   <li>Execution: {@code Mutations}, {@code Bursts}, {@code Races}, {@code GivenUpCalls}, {@code
 *       AbandonedCalls}, {@code Reads}, {@code Loads}, {@code Faults} and {@code StoreFaults}. They
 *       share the {@code World}.
 *   <li>Expected results: {@code Namespace} for operations, {@code SyncModel} for syncs, {@code
 *       Marks} for invalidations, {@code AbsentPaths} for cached absences, and {@code Aftermath}
 *       for changes whose leader was lost.
 *   <li>Checks: {@code Comparison}, {@code AtRest} and {@code Observers}. {@code Invariants} lists
 *       what they check.
 * </ul>
 *
 * <p>The model is used twice: to draw steps that make sense, and to judge the answers. Steps run
 * one after the other, while faults and observers run concurrently. A step may send many operations
 * together. Those of a burst touch different paths, so their order does not matter; for those of a
 * race, some order must explain all answers ({@code Serialisation}). The outcome of an operation
 * whose leader was lost is found by retrying it under the same id.
 *
 * <p>Two other kinds of run use the same cluster and faults, with a bucket as the oracle: {@code
 * BucketRun}, and {@code ConservationRun}, which the module tests/stores adds to this package.
 *
 * <p>Other programs change the in-memory stores directly. If a store is not as the namespace shows
 * it, a later leader may give up a change that it found half done. That depends on timing, so
 * {@code Aftermath} reads it from the journal, and the run skips steps that no longer apply.
 */
package io.cadastre.server.model;
