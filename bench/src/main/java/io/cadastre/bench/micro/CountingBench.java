package io.cadastre.bench.micro;

import io.cadastre.core.api.proto.BalanceEffect;
import io.cadastre.core.metrics.Metrics;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.TimeSource;
import io.cadastre.server.namespace.balance.LocalCounts;
import io.cadastre.server.namespace.balance.ServedReads;
import io.cadastre.server.namespace.balance.Window;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;

/** What a mount's balance adds to one stat, with two threads that count for the same mount. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Threads(2)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class CountingBench {
  private final MountPoint mount =
      new MountPoint(
          1_000,
          NamespacePath.of("/lake"),
          "s3://lake/",
          false,
          false,
          List.of(),
          "root",
          0,
          false,
          false);
  private final ServedReads reads =
      new ServedReads(
          new LocalCounts(
              "m1", "group", new Window(Duration.ofHours(1)), new Metrics(), TimeSource.system()),
          null,
          mount -> 1_000);

  @Benchmark
  public void stat() {
    reads.lookup(mount, BalanceEffect.SAVES_REQUESTS);
  }
}
