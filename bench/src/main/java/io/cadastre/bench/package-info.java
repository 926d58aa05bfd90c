/**
 * Measures a cluster of master processes on this machine, together with baselines from the same
 * run. Open {@link io.cadastre.bench.compare.Comparison} first, which is the default run. Not part
 * of the installation; only tests-distributed imports it. Invariant: a figure is compared only with
 * figures of the same run.
 *
 * <p>Where the time goes, from profiles of these measurements:
 *
 * <ul>
 *   <li>A fresh plan costs the master a few lookups and one copied block per directory. Hadoop's
 *       time goes mostly to the URI in each {@code Path}. Python builds a dictionary per entry,
 *       which an inventory avoids.
 *   <li>A due plan spends much of its time in the AWS client, which parses even unchanged pages.
 *   <li>A stat takes at most one lookup if its directories are cached. HTTP costs two to three
 *       times gRPC's CPU time, for each request's system calls, headers and JSON. A master has one
 *       HTTP event loop per two cores.
 *   <li>A small listing is one pipelined call to a follower, which needs a ReadIndex from the
 *       leader. With few callers, few listings share that request.
 *   <li>A change spends about half of its cost on its log entry: an fsync and two appends, through
 *       about ten threads, almost regardless of size. With 128 callers, an entry holds about 110
 *       operations, or 60 over HTTP, whose callers return one by one. The rest is the leader's
 *       planning, and three to five rows on each replica. RocksDB takes about a quarter of all CPU
 *       time.
 *   <li>A change on a writable local mount spends about a quarter of the leader's CPU time on the
 *       store, a quarter on the JIT compilers, and a tenth on the lookup of a new name.
 *   <li>A leadership transfer pauses writes longer if its target has never led, because it must
 *       load Ratis' leader classes.
 *   <li>A first load is limited by the journal, which writes and applies each file three times.
 *   <li>A load from a bucket is limited by round trips at 100 ms a request, and by the AWS client's
 *       CPU time at 20 ms.
 *   <li>A sync without changes spends more than half of its time in {@code statx} and its JDK
 *       wrapper.
 *   <li>A restart spends about equal shares on JIT compilation, RocksDB's log, the Raft log, log4j
 *       and touching the heap.
 * </ul>
 */
package io.cadastre.bench;
