package io.cadastre.bench.proof;

import java.util.List;

/**
 * The medians of the three thirds of a series, which tell a leak from noise. A median ignores
 * spikes and short cycles. A cache that fills or a pool that expands once raises only one of the
 * two steps between the medians, whereas a leak raises both.
 */
public record Growth(double first, double middle, double last) {
  /** With fewer samples, one spike would move a median. */
  public static final int MIN_SAMPLES = 9;

  /** The share of the tolerance that each step of a steady rise must have. */
  private static final double MIN_STEP = 0.25;

  /** A last step of this many tolerances is growth that began late. */
  private static final double LATE_STEP = 4;

  /**
   * @param samples in order, at equal intervals
   * @throws IllegalArgumentException if they are too few for a verdict
   */
  public static Growth of(List<Double> samples) {
    int count = samples.size();
    if (count < MIN_SAMPLES) {
      throw new IllegalArgumentException(count + " samples are fewer than " + MIN_SAMPLES);
    }
    int third = count / 3;
    return new Growth(
        median(samples.subList(0, third)),
        median(samples.subList(third, count - third)),
        median(samples.subList(count - third, count)));
  }

  private static double median(List<Double> samples) {
    List<Double> sorted = samples.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  /**
   * @param tolerance the largest harmless rise from the first median to the last
   */
  public boolean keepsGrowing(double tolerance) {
    boolean steady =
        last - first > tolerance && Math.min(middle - first, last - middle) >= MIN_STEP * tolerance;
    return steady || last - Math.max(first, middle) > LATE_STEP * tolerance;
  }
}
