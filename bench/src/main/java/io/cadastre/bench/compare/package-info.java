/**
 * The default run of {@code scripts/bench}: the same workloads on this build, on another
 * installation, and on Alluxio and ZooKeeper. Open {@link io.cadastre.bench.compare.Comparison}
 * first, then {@link io.cadastre.bench.compare.Trial}.
 *
 * <p>Each system is measured by its own JVM, which has that system's libraries and this module on
 * its class path. So {@code Trial} and what it uses need only HdrHistogram and core's JSON writer,
 * and {@code CadastreSubject} uses only what every release has.
 *
 * <p>Invariant: every system gets the same requests from the same number of callers.
 */
package io.cadastre.bench.compare;
