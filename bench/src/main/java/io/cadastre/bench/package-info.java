/**
 * Measures a cluster of master processes on this machine, together with baselines from the same
 * run. Open {@link io.cadastre.bench.compare.Comparison} first, which is the default run, or {@link
 * io.cadastre.bench.ClusterBench}. Not part of the installation; only tests-distributed imports it.
 * Invariant: a figure is compared only with figures of the same run.
 */
package io.cadastre.bench;
