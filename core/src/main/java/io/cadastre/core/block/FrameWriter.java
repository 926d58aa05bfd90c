package io.cadastre.core.block;

import com.google.protobuf.ByteString;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.StatusLines;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;

/**
 * Writes the frames of one response or page. The columns of a block are copied as they are. Used by
 * one thread at a time.
 */
public final class FrameWriter {
  /** A listing usually has a few styles, but each link target makes another. */
  private static final int MAX_REMEMBERED_STYLES = 64;

  private static final int COLUMN_HEAD_BYTES = 5;

  private final OutputStream out;
  private final Set<Column> columns;
  private final boolean withFingerprints;

  /** Null if styles are sent as protobuf. */
  private final StatusLines json;

  private final Map<ByteString, byte[]> jsonStyles = new HashMap<>();
  private final CRC32 checksum = new CRC32();
  private ByteBuffer frame = ByteBuffer.allocate(0);

  private FrameWriter(
      OutputStream out, Set<Column> columns, boolean withFingerprints, StatusLines json) {
    this.out = out;
    this.columns = columns;
    this.withFingerprints = withFingerprints;
    this.json = json;
  }

  /** For HTTP: these fields, with styles in JSON. */
  public static FrameWriter ofFields(OutputStream out, EntryFields fields) {
    return new FrameWriter(
        out, Column.of(fields), fields.has("fingerprint"), new StatusLines(fields));
  }

  /** For gRPC: all fields, with styles in protobuf. */
  public static FrameWriter ofStatuses(OutputStream out) {
    return new FrameWriter(out, EnumSet.allOf(Column.class), true, null);
  }

  /**
   * Writes one frame, and returns its length.
   *
   * @param directory what precedes the names in their paths; null to leave it out
   */
  public int write(String directory, BlockSlice slice) {
    EntryBlock block = slice.block();
    int from = slice.from();
    int to = slice.to();
    begin(Frames.ENTRIES, block.names().bytes(from, to));
    frame.putInt(slice.size());
    if (directory != null) {
      byte[] utf8 = directory.getBytes(StandardCharsets.UTF_8);
      column(Frames.DIRECTORY, utf8.length).put(utf8);
    }
    block.names().write(from, to, column(Frames.NAMES, block.names().bytes(from, to)));
    styles(slice);
    for (Column column : columns) {
      numbers(column.tag, block.columns[column.ordinal()], from, to);
    }
    Texts fingerprints = block.fingerprints();
    if (withFingerprints && fingerprints.bytes(from, to) > slice.size()) {
      fingerprints.write(from, to, column(Frames.FINGERPRINTS, fingerprints.bytes(from, to)));
    }
    return end();
  }

  /** Writes the frame that ends an HTTP response: its summary, or an error. */
  public void writeLast(Json line) {
    byte[] text = line.toLine();
    begin(Frames.LAST_LINE, text.length);
    frame.put(text);
    end();
  }

  /** A part of a block gets only the styles that it uses. */
  private void styles(BlockSlice slice) {
    EntryBlock block = slice.block();
    if (slice.size() == block.count() || block.styles.size() == 1) {
      styles(block.styles, slice.extras());
      numbers(Frames.STYLE_NUMBERS, block.styleNumbers, slice.from(), slice.to());
      return;
    }
    List<EntryBlock.Style> used = new ArrayList<>();
    Map<EntryBlock.Style, Integer> renumbered = new HashMap<>();
    long[] numbers = new long[slice.size()];
    Arrays.setAll(
        numbers,
        i ->
            renumbered.computeIfAbsent(
                block.style(slice.from() + i),
                style -> {
                  used.add(style);
                  return used.size() - 1;
                }));
    styles(used, slice.extras());
    numbers(Frames.STYLE_NUMBERS, Numbers.of(numbers, numbers.length), 0, numbers.length);
  }

  private void styles(List<EntryBlock.Style> styles, ByteString extras) {
    column(json == null ? Frames.PROTOBUF_STYLES : Frames.JSON_STYLES, 0);
    int start = frame.position();
    for (EntryBlock.Style style : styles) {
      ByteString status = style.status().concat(extras);
      if (json == null) {
        status.copyTo(ensure(Integer.BYTES + status.size()).putInt(status.size()));
      } else {
        byte[] line = jsonOf(status);
        ensure(line.length).put(line);
      }
    }
    frame.putInt(start - Integer.BYTES, frame.position() - start);
  }

  private byte[] jsonOf(ByteString status) {
    if (jsonStyles.size() == MAX_REMEMBERED_STYLES) {
      jsonStyles.clear();
    }
    return jsonStyles.computeIfAbsent(status, unused -> json.withoutPath(status.toByteArray()));
  }

  private void numbers(int tag, Numbers numbers, int from, int to) {
    if (!numbers.areZeros()) {
      numbers.write(from, to, column(tag, numbers.bytes(to - from)));
    }
  }

  private void begin(byte kind, int minBytes) {
    frame.clear();
    ensure(Frames.HEAD_BYTES + Integer.BYTES + minBytes).putInt(0).put(kind);
  }

  /** Begins a column, and returns the buffer with room for it. */
  private ByteBuffer column(int tag, int length) {
    return ensure(COLUMN_HEAD_BYTES + length).put((byte) tag).putInt(length);
  }

  private ByteBuffer ensure(int more) {
    if (frame.remaining() < more) {
      ByteBuffer larger = ByteBuffer.allocate(2 * (frame.position() + more));
      frame = larger.order(ByteOrder.LITTLE_ENDIAN).put(frame.flip());
    }
    return frame;
  }

  private int end() {
    frame.putInt(0, frame.position() - Frames.HEAD_BYTES);
    checksum.update(frame.array(), 0, frame.position());
    ensure(Integer.BYTES).putInt((int) checksum.getValue());
    try {
      out.write(frame.array(), 0, frame.position());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return frame.position();
  }
}
