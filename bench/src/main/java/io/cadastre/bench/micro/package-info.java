/**
 * JMH benchmarks of single components of a master: {@code scripts/bench micro}. Open {@link
 * io.cadastre.bench.micro.PlanAndApplyBench} first. May use any public class of the product.
 * Invariant: each benchmark can run in seconds, with {@code -f 1 -wi 2 -i 3 -w 1 -r 1}.
 */
package io.cadastre.bench.micro;
