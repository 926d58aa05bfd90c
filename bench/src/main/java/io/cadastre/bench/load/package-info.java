/**
 * Generates load on a cluster. Open {@link io.cadastre.bench.load.Workspace} first: it defines the
 * requests. The other classes send them, in closed loops with or without threads or at a fixed
 * rate, and record the results. Imports only the client. Invariant: an operation is counted only
 * after its response has arrived.
 */
package io.cadastre.bench.load;
