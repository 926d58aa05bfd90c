package io.cadastre.core.block;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A column of UTF-8 texts, each followed by a terminator. Immutable. */
public final class Texts {
  private final byte[] bytes;

  /** Where each text begins, and finally the length. */
  private final int[] starts;

  private Texts(byte[] bytes, int[] starts) {
    this.bytes = bytes;
    this.starts = starts;
  }

  /** Reads a whole column of a frame. */
  static Texts read(ByteBuffer column, int count, byte terminator) {
    Frames.require(count <= column.remaining(), "a column has too few texts");
    byte[] bytes = new byte[column.remaining()];
    column.get(bytes);
    int[] starts = new int[count + 1];
    int found = 0;
    for (int at = 0; at < bytes.length && found < count; at++) {
      if (bytes[at] == terminator) {
        starts[++found] = at + 1;
      }
    }
    Frames.require(starts[count] == bytes.length, "a column has a wrong number of texts");
    return new Texts(bytes, starts);
  }

  public String get(int index) {
    return new String(bytes, starts[index], length(index), StandardCharsets.UTF_8);
  }

  /** The length of a text in bytes. */
  public int length(int index) {
    return starts[index + 1] - starts[index] - 1;
  }

  /** A prefix, followed by a text in UTF-8. */
  byte[] utf8(byte[] prefix, int index) {
    byte[] text = Arrays.copyOf(prefix, prefix.length + length(index));
    System.arraycopy(bytes, starts[index], text, prefix.length, length(index));
    return text;
  }

  int bytes(int from, int to) {
    return starts[to] - starts[from];
  }

  void write(int from, int to, ByteBuffer out) {
    out.put(bytes, starts[from], bytes(from, to));
  }

  /** Used by one thread. */
  static final class Builder {
    private final byte terminator;
    private byte[] bytes = new byte[2 << 10];
    private int[] starts = new int[BlockBuilder.FIRST_CAPACITY + 1];
    private int count;

    Builder(byte terminator) {
      this.terminator = terminator;
    }

    void add(byte[] source, int offset, int length) {
      int start = starts[count];
      if (start + length >= bytes.length) {
        bytes = Arrays.copyOf(bytes, 2 * (start + length));
      }
      if (++count == starts.length) {
        starts = Arrays.copyOf(starts, 2 * count);
      }
      System.arraycopy(source, offset, bytes, start, length);
      bytes[start + length] = terminator;
      starts[count] = start + length + 1;
    }

    int bytes() {
      return starts[count];
    }

    Texts build() {
      return new Texts(Arrays.copyOf(bytes, bytes()), Arrays.copyOf(starts, count + 1));
    }
  }
}
