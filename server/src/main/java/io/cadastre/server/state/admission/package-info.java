/**
 * Fairness between users. {@link io.cadastre.server.state.admission.Admission} (open it first)
 * admits, queues or refuses requests for a limited resource, {@link
 * io.cadastre.server.state.admission.Shares} computes each user's share of it, and {@link
 * io.cadastre.server.state.admission.FairExecutor} lets users take turns on a thread pool. {@link
 * io.cadastre.server.state.admission.BackPressure} slows down background writes while a consumer of
 * the journal is behind.
 *
 * <p>Imports `core` only; any package of the server may import it. Invariant: state exists only for
 * users who hold or wait for something, so the limits also bound the memory.
 */
package io.cadastre.server.state.admission;
