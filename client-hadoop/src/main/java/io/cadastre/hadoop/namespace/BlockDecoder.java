package io.cadastre.hadoop.namespace;

import io.cadastre.hadoop.http.Json;
import io.cadastre.hadoop.namespace.ListedEntry.Style;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/** Decodes the frames of a listing, as docs/reference/blocks.md defines them. For one thread. */
final class BlockDecoder {
  static final String MEDIA_TYPE = "application/vnd.cadastre.blocks.v1";

  private static final int HEAD_BYTES = 5;
  private static final int MAX_FRAME_BYTES = 16 << 20;
  private static final int MAX_REMEMBERED_STYLES = 64;

  // The tags of the columns that this client reads.
  private static final int DIRECTORY = 1;
  private static final int NAMES = 2;
  private static final int STYLES = 3;
  private static final int STYLE_NUMBERS = 5;
  private static final int SIZE = 7;
  private static final int MODIFIED = 9;

  private final DataInputStream in;
  private final CRC32 checksum = new CRC32();
  private final Map<String, List<Style>> knownStyles = new HashMap<>();
  private ByteBuffer frame = buffer(HEAD_BYTES);

  // The columns of the current frame, by tag. One that it lacks begins and ends at 0.
  private final int[] starts = new int[MODIFIED + 1];
  private final int[] ends = new int[MODIFIED + 1];

  BlockDecoder(InputStream body) {
    in = new DataInputStream(body);
  }

  private static ByteBuffer buffer(int capacity) {
    return ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Adds the next entries and returns null, or returns the last line. */
  Map<String, Object> next(Collection<ListedEntry> entries) throws IOException {
    in.readFully(frame.array(), 0, HEAD_BYTES);
    checksum.update(frame.array(), 0, HEAD_BYTES);
    int length = frame.getInt(0);
    byte kind = frame.get(Integer.BYTES);
    require(length >= 0 && length <= MAX_FRAME_BYTES, "a frame is too long");
    if (frame.capacity() < length + Integer.BYTES) {
      frame = buffer(Math.max(2 * frame.capacity(), length + Integer.BYTES));
    }
    in.readFully(frame.array(), 0, length + Integer.BYTES);
    checksum.update(frame.array(), 0, length);
    require(frame.getInt(length) == (int) checksum.getValue(), "a checksum is wrong");
    if (kind == 'E') {
      try {
        entries.addAll(entries(length));
      } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
        throw new IOException("The listing is damaged: a frame is malformed", e);
      }
    }
    return kind == 'L' ? Json.read(text(0, length)) : null;
  }

  private List<ListedEntry> entries(int length) throws IOException {
    findColumns(length);
    int count = frame.getInt(0);
    require(count > 0 && count <= ends[NAMES] - starts[NAMES], "a frame has no entries");
    ListedEntry.Parent parent = new ListedEntry.Parent(text(starts[DIRECTORY], ends[DIRECTORY]));
    require(parent.prefix.endsWith("/"), "a frame has no directory");
    List<Style> styles = styles();
    long[] styleNumbers = numbers(STYLE_NUMBERS, count);
    long[] sizes = numbers(SIZE, count);
    long[] times = numbers(MODIFIED, count);
    String names = text(starts[NAMES], ends[NAMES]);
    List<ListedEntry> entries = new ArrayList<>(count);
    int start = 0;
    for (int i = 0; i < count; i++) {
      int end = names.indexOf('/', start);
      require(styleNumbers[i] >= 0 && styleNumbers[i] < styles.size(), "an entry has no style");
      Style style = styles.get((int) styleNumbers[i]);
      entries.add(new ListedEntry(style, parent, names.substring(start, end), sizes[i], times[i]));
      start = end + 1;
    }
    require(start == names.length(), "a frame has too many names");
    return entries;
  }

  private void findColumns(int length) throws IOException {
    Arrays.fill(starts, 0);
    Arrays.fill(ends, 0);
    for (int at = Integer.BYTES; at < length; ) {
      int tag = frame.get(at) & 0xff;
      int start = at + HEAD_BYTES;
      at = start + frame.getInt(at + 1);
      require(at >= start && at <= length, "a column is too long");
      if (tag < starts.length) {
        starts[tag] = start;
        ends[tag] = at;
      }
    }
  }

  private List<Style> styles() throws IOException {
    String lines = text(starts[STYLES], ends[STYLES]);
    List<Style> styles = knownStyles.get(lines);
    if (styles == null) {
      styles = new ArrayList<>();
      for (String line : lines.split("\n")) {
        styles.add(new Style(Json.read(line)));
      }
      if (knownStyles.size() == MAX_REMEMBERED_STYLES) {
        knownStyles.clear();
      }
      knownStyles.put(lines, styles);
    }
    return styles;
  }

  private long[] numbers(int tag, int count) throws IOException {
    long[] numbers = new long[count];
    if (ends[tag] == 0) {
      return numbers;
    }
    int first = starts[tag] + Long.BYTES;
    int width = (ends[tag] - first) / count;
    require(
        first + width * count == ends[tag] && width <= 8 && Integer.bitCount(width) <= 1,
        "a column of numbers has a wrong length");
    long base = frame.getLong(starts[tag]);
    byte[] bytes = frame.array();
    for (int i = 0; i < count; i++) {
      long difference = 0;
      for (int at = first + (i + 1) * width - 1; at >= first + i * width; at--) {
        difference = difference << 8 | (bytes[at] & 0xff);
      }
      numbers[i] = base + difference;
    }
    return numbers;
  }

  private String text(int start, int end) {
    return new String(frame.array(), start, end - start, StandardCharsets.UTF_8);
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException("The listing is damaged: " + otherwise);
    }
  }
}
