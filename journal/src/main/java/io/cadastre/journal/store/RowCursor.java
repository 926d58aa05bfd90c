package io.cadastre.journal.store;

/** A position in a scan. Starts on the first row; not thread-safe. */
public interface RowCursor extends AutoCloseable {
  /** Whether the cursor stands on a row. */
  boolean valid();

  byte[] key();

  /**
   * Copies as much of the key as fits into an array, from an offset within it.
   *
   * @return the whole length of the key
   */
  default int key(byte[] into, int offset) {
    return copy(key(), into, offset);
  }

  byte[] value();

  /** As {@link #key(byte[], int)}. */
  default int value(byte[] into, int offset) {
    return copy(value(), into, offset);
  }

  private static int copy(byte[] bytes, byte[] into, int offset) {
    System.arraycopy(bytes, 0, into, offset, Math.min(bytes.length, into.length - offset));
    return bytes.length;
  }

  void next();

  /** Moves to the first row at or behind this key. */
  void seek(byte[] key);

  @Override
  void close();
}
