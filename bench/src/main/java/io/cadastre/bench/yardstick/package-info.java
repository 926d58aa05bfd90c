/**
 * Baselines: measures gRPC, Ratis, RocksDB and the file system without Cadastre, in the same run on
 * the same machine. Open {@link io.cadastre.bench.yardstick.Yardsticks} first. Imports all of those
 * libraries, but Ratis only in {@code RatisPeer}. Invariant: settings and sizes are those that the
 * product uses.
 */
package io.cadastre.bench.yardstick;
