package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Consecutive rows of one family, in the bytes that {@link StateHash} digests. A row is addressed
 * by its offset. Blocks are reused, and belong to one thread at a time.
 */
public final class RowBlock {
  private static final int INITIAL_BYTES = 4 << 10;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = new byte[INITIAL_BYTES];
  private int length;
  private int rows;
  private Family family;
  private byte[] name;

  void clear(Family next) {
    family = next;
    name = next.storedName().getBytes(StandardCharsets.UTF_8);
    length = 0;
    rows = 0;
  }

  /**
   * Appends the cursor's row if its key is below the limit.
   *
   * @param limit null for none
   * @return false if the row was not appended
   */
  boolean add(RowCursor cursor, byte[] limit) {
    int key = keyOffset(length);
    reserve(key);
    int keyLength = cursor.key(bytes, key);
    if (reserve(key + keyLength + Integer.BYTES)) {
      cursor.key(bytes, key);
    }
    if (limit != null
        && Arrays.compareUnsigned(bytes, key, key + keyLength, limit, 0, limit.length) >= 0) {
      return false;
    }
    int value = key + keyLength + Integer.BYTES;
    int valueLength = cursor.value(bytes, value);
    if (reserve(value + valueLength)) {
      cursor.value(bytes, value);
    }
    INT.set(bytes, length, name.length);
    System.arraycopy(name, 0, bytes, length + Integer.BYTES, name.length);
    INT.set(bytes, key - Integer.BYTES, keyLength);
    INT.set(bytes, value - Integer.BYTES, valueLength);
    length = value + valueLength;
    rows++;
    return true;
  }

  /** Makes the array longer than this offset, and returns whether it had to grow. */
  private boolean reserve(int end) {
    if (end < bytes.length) {
      return false;
    }
    bytes = Arrays.copyOf(bytes, end + end / 4 + 1);
    return true;
  }

  public Family family() {
    return family;
  }

  /** The rows, up to {@link #length}. Do not change or keep the array. */
  public byte[] bytes() {
    return bytes;
  }

  public int length() {
    return length;
  }

  public int rows() {
    return rows;
  }

  public int keyOffset(int row) {
    return row + 2 * Integer.BYTES + name.length;
  }

  public int keyLength(int row) {
    return (int) INT.get(bytes, keyOffset(row) - Integer.BYTES);
  }

  /** The offset of the row after this one; {@link #length} after the last one. */
  public int nextRow(int row) {
    int keyEnd = keyOffset(row) + keyLength(row);
    return keyEnd + Integer.BYTES + (int) INT.get(bytes, keyEnd);
  }
}
