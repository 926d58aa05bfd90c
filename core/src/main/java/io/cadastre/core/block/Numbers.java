package io.cadastre.core.block;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A column of numbers: the smallest one, and the unsigned difference of each from that, in as few
 * bytes as the largest difference needs. Immutable.
 */
final class Numbers {
  static final Numbers ZEROS = new Numbers(0, 0, new byte[0]);

  private final long base;
  private final int width;
  private final byte[] differences;

  private Numbers(long base, int width, byte[] differences) {
    this.base = base;
    this.width = width;
    this.differences = differences;
  }

  static Numbers of(long[] values, int count) {
    long min = count == 0 ? 0 : values[0];
    long max = min;
    for (int i = 1; i < count; i++) {
      min = Math.min(min, values[i]);
      max = Math.max(max, values[i]);
    }
    if (min == max) {
      return min == 0 ? ZEROS : new Numbers(min, 0, ZEROS.differences);
    }
    int bits = Long.SIZE - Long.numberOfLeadingZeros(max - min);
    int width = bits <= 8 ? 1 : bits <= 16 ? 2 : bits <= 32 ? 4 : 8;
    ByteBuffer out = ByteBuffer.allocate(width * count).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < count; i++) {
      long difference = values[i] - min;
      switch (width) {
        case 1 -> out.put((byte) difference);
        case 2 -> out.putShort((short) difference);
        case 4 -> out.putInt((int) difference);
        default -> out.putLong(difference);
      }
    }
    return new Numbers(min, width, out.array());
  }

  /** Reads a whole column of a frame. */
  static Numbers read(ByteBuffer column, int count) {
    long base = column.getLong();
    int width = column.remaining() / count;
    Frames.require(
        width * count == column.remaining() && width <= 8 && Integer.bitCount(width) <= 1,
        "a column of numbers has a wrong length");
    byte[] differences = new byte[column.remaining()];
    column.get(differences);
    return new Numbers(base, width, differences);
  }

  long get(int index) {
    long difference = 0;
    for (int at = (index + 1) * width - 1; at >= index * width; at--) {
      difference = difference << 8 | (differences[at] & 0xff);
    }
    return base + difference;
  }

  boolean areZeros() {
    return base == 0 && width == 0;
  }

  int bytes(int count) {
    return Long.BYTES + width * count;
  }

  void write(int from, int to, ByteBuffer out) {
    out.putLong(base).put(differences, from * width, (to - from) * width);
  }
}
