package io.cadastre.bench.compare;

import io.cadastre.bench.report.Figure;
import java.io.Serializable;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link Trial} measured.
 *
 * @param compilerShare the JIT compilers' share of the servers' CPU time in the measured rounds
 * @param warmUpErrors operations that failed during the warm-up
 * @param samples of all measured rounds
 */
record Results(
    String name,
    List<String> notes,
    Duration warmUp,
    double compilerShare,
    long warmUpErrors,
    List<Sample> samples)
    implements Serializable {
  /** One run of one workload. The figure has the workload's name. */
  record Sample(Figure figure, long refusals, long droppedConnections) implements Serializable {}

  Results named(String newName) {
    return new Results(newName, notes, warmUp, compilerShare, warmUpErrors, samples);
  }

  List<Sample> of(Workload workload) {
    return samples.stream().filter(s -> s.figure().name().equals(workload.name())).toList();
  }

  /** The round with the median rate; of two in the middle, the slower. */
  Optional<Figure> median(Workload workload) {
    List<Figure> sorted =
        of(workload).stream()
            .map(Sample::figure)
            .sorted(Comparator.comparingDouble(Figure::perSecond))
            .toList();
    return sorted.isEmpty() ? Optional.empty() : Optional.of(sorted.get((sorted.size() - 1) / 2));
  }

  long errors() {
    return warmUpErrors + samples.stream().mapToLong(s -> s.figure().errors()).sum();
  }
}
