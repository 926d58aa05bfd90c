package io.cadastre.core.block;

import com.google.protobuf.ByteString;
import io.cadastre.core.api.proto.FileStatus;

/**
 * A range of the entries of a block.
 *
 * @param to exclusive
 * @param extras serialized fields of {@link FileStatus} that are added to each entry. They depend
 *     on the path or the caller, so no block holds them.
 */
public record BlockSlice(EntryBlock block, int from, int to, ByteString extras) {
  public BlockSlice(EntryBlock block, int from, int to) {
    this(block, from, to, ByteString.EMPTY);
  }

  public int size() {
    return to - from;
  }

  /** At most this many of its entries. */
  public BlockSlice first(int count) {
    return count >= size() ? this : new BlockSlice(block, from, from + count, extras);
  }

  /** The first entry if it is a directory; otherwise the entries before the first directory. */
  public BlockSlice upToDirectory() {
    return new BlockSlice(block, from, Math.max(from + 1, block.firstDirectory(from, to)), extras);
  }

  public BlockSlice withoutChildCounts() {
    return new BlockSlice(block.withoutChildCounts(), from, to, extras);
  }

  public BlockSlice with(FileStatus more) {
    return new BlockSlice(block, from, to, more.toByteString());
  }
}
