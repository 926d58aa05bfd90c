package io.cadastre.server.namespace.listing;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.block.BlockSlice;
import io.cadastre.core.block.Column;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.core.block.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds a serialized {@link ListPage} with one message for each entry, for callers that do not
 * read blocks. An entry is its style, followed by its other fields. Used by one thread.
 */
final class PageWriter implements Listing.Sink {
  /** The tag and the length of an entry. */
  private static final int MAX_HEAD_BYTES = 6;

  // Most listings are short, and allocating a large page would be much of their cost.
  private byte[] page = new byte[4 << 10];
  private byte[] text = new byte[256];
  private final long[] numbers = new long[Column.ALL.size()];
  private final boolean withPaths;
  private int size;

  PageWriter(boolean withPaths) {
    this.withPaths = withPaths;
  }

  @Override
  public int bytes() {
    return size;
  }

  @Override
  public int add(String directory, BlockSlice slice, int maxBytes) {
    byte[] prefix = withPaths ? directory.getBytes(StandardCharsets.UTF_8) : null;
    int index = slice.from();
    try {
      while (index < slice.to() && size < maxBytes) {
        add(prefix, slice.block(), index++, slice.extras());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return index - slice.from();
  }

  private void add(byte[] prefix, EntryBlock block, int index, ByteString extras)
      throws IOException {
    ByteString style = block.style(index).status().concat(extras);
    int name = block.names().length(index);
    int fingerprint = block.fingerprints().length(index);
    int path = prefix == null ? 0 : prefix.length + name;
    int length =
        style.size()
            + textBytes(FileStatus.NAME_FIELD_NUMBER, name)
            + textBytes(FileStatus.FINGERPRINT_FIELD_NUMBER, fingerprint)
            + textBytes(FileStatus.PATH_FIELD_NUMBER, path);
    for (int i = 0; i < numbers.length; i++) {
      Column column = Column.ALL.get(i);
      numbers[i] = block.get(column, index);
      length +=
          numbers[i] == 0
              ? 0
              : CodedOutputStream.computeInt64Size(column.statusField(), numbers[i]);
    }
    ensure(length + MAX_HEAD_BYTES);
    CodedOutputStream out = CodedOutputStream.newInstance(page, size, page.length - size);
    out.writeTag(ListPage.ENTRIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt32NoTag(length);
    out.writeRawBytes(style);
    for (int i = 0; i < numbers.length; i++) {
      if (numbers[i] != 0) {
        out.writeInt64(Column.ALL.get(i).statusField(), numbers[i]);
      }
    }
    write(out, FileStatus.NAME_FIELD_NUMBER, null, block.names(), index);
    write(out, FileStatus.FINGERPRINT_FIELD_NUMBER, null, block.fingerprints(), index);
    if (prefix != null) {
      write(out, FileStatus.PATH_FIELD_NUMBER, prefix, block.names(), index);
    }
    size += out.getTotalBytesWritten();
  }

  private static int textBytes(int field, int length) {
    return length == 0
        ? 0
        : CodedOutputStream.computeTagSize(field)
            + CodedOutputStream.computeUInt32SizeNoTag(length)
            + length;
  }

  private void write(CodedOutputStream out, int field, byte[] prefix, Texts texts, int index)
      throws IOException {
    int start = prefix == null ? 0 : prefix.length;
    int length = start + texts.length(index);
    if (length > text.length) {
      text = new byte[2 * length];
    }
    if (prefix != null) {
      System.arraycopy(prefix, 0, text, 0, start);
    }
    texts.copy(index, text, start);
    if (length > 0) {
      out.writeByteArray(field, text, 0, length);
    }
  }

  private void ensure(int more) {
    if (size + more > page.length) {
      page = Arrays.copyOf(page, Math.max(page.length * 2, size + more));
    }
  }

  /** Returns the page with its other fields, and starts a new one. */
  byte[] finish(ListPage rest) {
    byte[] tail = rest.toByteArray();
    byte[] done = Arrays.copyOf(page, size + tail.length);
    System.arraycopy(tail, 0, done, size, tail.length);
    size = 0;
    return done;
  }
}
