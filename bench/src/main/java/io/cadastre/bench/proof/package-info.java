/**
 * The measurements that `scripts/bench NAME` runs. Open {@link io.cadastre.bench.proof.Proof}
 * first; the checks of tests-distributed extend it too. Invariant: only a wrong result fails a run.
 * A rate, a latency or resident memory is only reported.
 */
package io.cadastre.bench.proof;
