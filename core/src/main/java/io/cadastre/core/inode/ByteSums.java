package io.cadastre.core.inode;

/**
 * Sums of file sizes. A sparse file can have any size, so a sum stops at {@link Long#MAX_VALUE}.
 */
public final class ByteSums {
  private ByteSums() {}

  /** Adds two sizes that are not negative. */
  public static long add(long first, long second) {
    return ofUnsigned(first + second);
  }

  /** Converts a sum that was computed modulo 2^64. */
  public static long ofUnsigned(long sum) {
    return sum < 0 ? Long.MAX_VALUE : sum;
  }
}
