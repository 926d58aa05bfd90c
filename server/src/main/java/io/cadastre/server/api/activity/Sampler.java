package io.cadastre.server.api.activity;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses which calls of one operation are counted. While they are few, it chooses all. Otherwise
 * it chooses one in `stride` at random, which then stands for `stride` calls. The stride is fixed
 * before the choice, so the sums are unbiased. Each operation has its own sampler, so that a flood
 * of stats does not hide a few renames.
 *
 * <p>Any thread may call {@link #weight}. The owner guards the other methods with its lock.
 *
 * <p>At 2,000 samples a second, the standard error is about 2 % for a row with a tenth of the
 * operation's calls, and 7 % for a row with a hundredth.
 */
final class Sampler {
  private final int samplesPerSlice;
  private volatile int stride = 1;
  private long calls;
  private int samples;

  Sampler(int samplesPerSlice) {
    this.samplesPerSlice = samplesPerSlice;
  }

  /** The number of calls that the next one stands for; 0 if it is not counted. */
  int weight() {
    int current = stride;
    return current == 1 || ThreadLocalRandom.current().nextInt(current) == 0 ? current : 0;
  }

  /** Notes a chosen call. A sudden flood raises the stride before the slice ends. */
  void counted(int weight) {
    calls += weight;
    if (++samples == 2 * samplesPerSlice) {
      samples = samplesPerSlice;
      stride *= 2;
    }
  }

  void nextSlice() {
    stride = (int) Math.max(1, calls / samplesPerSlice);
    calls = 0;
    samples = 0;
  }
}
