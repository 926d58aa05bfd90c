/**
 * Runs the workloads of {@code io.cadastre.bench.compare} on Alluxio and ZooKeeper. Open either
 * subject first. Invariant: a peer keeps its default durability, listens only on loopback, and
 * contacts no other host.
 */
package io.cadastre.bench.peers;
