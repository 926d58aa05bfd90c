/**
 * Runs a cluster of master processes on this machine, and measures their resource use. Open {@link
 * io.cadastre.bench.cluster.ProcessCluster} first. Imports the client and the journal's node
 * identity. Invariant: no process outlives the JVM that started it, unless that JVM is killed.
 */
package io.cadastre.bench.cluster;
