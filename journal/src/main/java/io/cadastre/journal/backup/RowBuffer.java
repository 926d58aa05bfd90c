package io.cadastre.journal.backup;

import io.cadastre.journal.snapshot.RowBlock;
import io.cadastre.journal.store.Family;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The rows of one chunk, in the bytes that {@link io.cadastre.journal.snapshot.StateHash} digests.
 * A chunk ends after a row whose key checksum matches a pattern, so unchanged key ranges give the
 * same chunks again. One thread uses it at a time.
 */
final class RowBuffer {
  /**
   * Where chunks end.
   *
   * @param minBytes no chunk is smaller, except the last one of a family
   * @param maxBytes the row that reaches this size is the last one of its chunk
   * @param cutMask a key ends a chunk if these bits of its checksum are 0
   */
  record Cuts(int minBytes, int maxBytes, int cutMask) {
    static final Cuts DEFAULT = new Cuts(2 << 20, 8 << 20, (1 << 14) - 1);
  }

  private final Cuts cuts;
  private final CRC32C checksum = new CRC32C();
  private byte[] bytes = new byte[0];
  private int length;
  private long rows;
  private boolean complete;
  private Family family;
  private String firstKey;

  RowBuffer(Cuts cuts) {
    this.cuts = cuts;
  }

  void clear() {
    length = 0;
    rows = 0;
    complete = false;
  }

  /**
   * Appends rows of a block until the block or the chunk ends.
   *
   * @param from the offset of a row
   * @return the offset after the last appended row
   */
  int add(RowBlock block, int from) {
    if (rows == 0) {
      int key = block.keyOffset(from);
      family = block.family();
      firstKey = HexFormat.of().formatHex(block.bytes(), key, key + block.keyLength(from));
    }
    int end = from;
    while (end < block.length() && !complete) {
      int row = end;
      end = block.nextRow(row);
      rows++;
      int size = length + end - from;
      complete = size >= cuts.maxBytes() || (size >= cuts.minBytes() && isCut(block, row));
    }
    int size = length + end - from;
    if (size > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size, Math.min(2 * size, cuts.maxBytes())));
    }
    System.arraycopy(block.bytes(), from, bytes, length, end - from);
    length = size;
    return end;
  }

  private boolean isCut(RowBlock block, int row) {
    checksum.reset();
    checksum.update(block.bytes(), block.keyOffset(row), block.keyLength(row));
    return (checksum.getValue() & cuts.cutMask()) == 0;
  }

  boolean isComplete() {
    return complete;
  }

  Family family() {
    return family;
  }

  byte[] packed(int format) {
    return format == 1 ? ChunkCodec.pack(bytes, length) : ChunkCodec.packFast(bytes, length);
  }

  /** Describes the file that holds these rows. */
  Manifest.Chunk describe(String id, int fileBytes) {
    return new Manifest.Chunk(id, fileBytes, length, rows, family, firstKey);
  }
}
