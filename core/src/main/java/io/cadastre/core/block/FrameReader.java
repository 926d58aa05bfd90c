package io.cadastre.core.block;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32;

/** Decodes the frames in a page of a listing. Stateless. */
public final class FrameReader {
  /** Columns with higher tags belong to later releases. */
  private static final int TAGS = Frames.FINGERPRINTS + 1;

  /** The field of a page in which a master without blocks sends its entries. */
  private static final int PLAIN_ENTRIES = 2;

  private FrameReader() {}

  /**
   * The entries of a page.
   *
   * @throws MetadataException INTERNAL if the blocks are damaged or incomplete, and UNSUPPORTED if
   *     the master is too old to send blocks
   */
  public static List<FileStatus> entries(ListPage page) {
    if (page.getUnknownFields().hasField(PLAIN_ENTRIES)) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED,
          "This client cannot read the master's listings; upgrade the cluster");
    }
    List<FileStatus> entries = new ArrayList<>();
    ByteBuffer in = page.getBlocks().asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    CRC32 checksum = new CRC32();
    try {
      while (in.hasRemaining()) {
        ByteBuffer head = take(in, Frames.HEAD_BYTES);
        ByteBuffer payload = take(in, head.getInt(0));
        checksum.update(head.duplicate());
        checksum.update(payload.duplicate());
        Frames.require(in.getInt() == (int) checksum.getValue(), "a checksum is wrong");
        if (head.get(Integer.BYTES) == Frames.ENTRIES) {
          readEntries(payload, entries);
        }
      }
    } catch (BufferUnderflowException | InvalidProtocolBufferException e) {
      throw Frames.damaged("a frame is cut or malformed", e);
    }
    Frames.require(entries.size() == page.getBlockEntries(), "entries are missing");
    return Collections.unmodifiableList(entries);
  }

  private static ByteBuffer take(ByteBuffer in, int length) {
    Frames.require(length >= 0 && length <= in.remaining(), "a frame is cut");
    ByteBuffer part = in.slice(in.position(), length).order(ByteOrder.LITTLE_ENDIAN);
    in.position(in.position() + length);
    return part;
  }

  private static void readEntries(ByteBuffer payload, List<FileStatus> entries)
      throws InvalidProtocolBufferException {
    int count = payload.getInt();
    ByteBuffer[] parts = columns(payload);
    Frames.require(
        count > 0 && parts[Frames.NAMES] != null && parts[Frames.PROTOBUF_STYLES] != null,
        "a frame has no entries");
    Texts names = Texts.read(parts[Frames.NAMES], count, Frames.NAME_END);
    Texts fingerprints =
        parts[Frames.FINGERPRINTS] == null
            ? null
            : Texts.read(parts[Frames.FINGERPRINTS], count, Frames.FINGERPRINT_END);
    String directory =
        parts[Frames.DIRECTORY] == null
            ? null
            : StandardCharsets.UTF_8.decode(parts[Frames.DIRECTORY]).toString();
    List<FileStatus> styles = styles(parts[Frames.PROTOBUF_STYLES]);
    Numbers styleNumbers = numbers(parts[Frames.STYLE_NUMBERS], count);
    Numbers[] columns = new Numbers[Column.ALL.size()];
    Arrays.setAll(columns, i -> numbers(parts[Column.ALL.get(i).tag], count));
    for (int i = 0; i < count; i++) {
      long style = styleNumbers.get(i);
      Frames.require(style >= 0 && style < styles.size(), "an entry has no style");
      FileStatus.Builder entry = styles.get((int) style).toBuilder().setName(names.get(i));
      if (directory != null) {
        entry.setPath(directory + entry.getName());
      }
      if (fingerprints != null) {
        entry.setFingerprint(fingerprints.get(i));
      }
      entries.add(withNumbers(entry, columns, i).build());
    }
  }

  private static ByteBuffer[] columns(ByteBuffer payload) {
    ByteBuffer[] parts = new ByteBuffer[TAGS];
    while (payload.hasRemaining()) {
      int tag = payload.get() & 0xff;
      ByteBuffer column = take(payload, payload.getInt());
      if (tag < TAGS) {
        parts[tag] = column;
      }
    }
    return parts;
  }

  private static List<FileStatus> styles(ByteBuffer column) throws InvalidProtocolBufferException {
    List<FileStatus> styles = new ArrayList<>();
    while (column.hasRemaining()) {
      styles.add(FileStatus.parseFrom(take(column, column.getInt())));
    }
    return styles;
  }

  private static Numbers numbers(ByteBuffer column, int count) {
    return column == null ? Numbers.ZEROS : Numbers.read(column, count);
  }

  private static FileStatus.Builder withNumbers(
      FileStatus.Builder entry, Numbers[] columns, int index) {
    if (entry.hasMtimeMillis()) {
      entry.setMtimeMillis(columns[Column.MODIFIED.ordinal()].get(index));
    }
    if (entry.getChildCount() != EntryBlock.UNKNOWN_CHILD_COUNT) {
      entry.setChildCount(columns[Column.CHILD_COUNT.ordinal()].get(index));
    }
    return entry
        .setId(columns[Column.ID.ordinal()].get(index))
        .setSize(columns[Column.SIZE.ordinal()].get(index))
        .setCtimeMillis(columns[Column.CHANGED.ordinal()].get(index))
        .setCreatedMillis(columns[Column.CREATED.ordinal()].get(index))
        .setSyncedMillis(columns[Column.SYNCED.ordinal()].get(index))
        .setChangeIndex(columns[Column.CHANGE_INDEX.ordinal()].get(index));
  }
}
