package io.cadastre.core.json;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;

/**
 * Writes the entries of a serialized page as JSON lines, without parsing them into messages. The
 * lines equal those of {@link StatusJson}, at half the cost of a listing. An instance serves one
 * listing, on one thread.
 */
public final class StatusLines {
  private static final int LINE_BYTES = 768;

  private static final SerializedString PATH = new SerializedString("path");
  private static final SerializedString[] NAMES =
      Arrays.stream(EntryField.values())
          .map(field -> new SerializedString(field.jsonName()))
          .toArray(SerializedString[]::new);

  /** By number. */
  private static final SerializedString[] KINDS =
      IntStream.iterate(0, number -> InodeKind.forNumber(number) != null, number -> number + 1)
          .mapToObj(number -> InodeKind.forNumber(number).name().toLowerCase(Locale.ROOT))
          .map(SerializedString::new)
          .toArray(SerializedString[]::new);

  private final EntryField[] fields;
  private final byte[] parent;

  // The offset and length in the page of each string of the entry, by field number.
  private final int[] starts = new int[32];
  private final int[] lengths = new int[32];
  private final long[] numbers = new long[32];
  private final List<Xattr> xattrs = new ArrayList<>();
  private InodeAcl acl;
  private boolean timed;

  /**
   * @param directory the parent of entries without a path; a listing that is not recursive has only
   *     names
   */
  public StatusLines(String directory) {
    this(directory, EntryFields.ALL);
  }

  /** As above, with only these fields in each line. */
  public StatusLines(String directory, EntryFields fields) {
    this.fields = Arrays.stream(EntryField.values()).filter(fields::has).toArray(EntryField[]::new);
    parent = (directory.equals("/") ? "/" : directory + "/").getBytes(StandardCharsets.UTF_8);
  }

  /** Writes the entries of a {@link ListPage}. */
  public void write(byte[] page, OutputStream to) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(page);
    try (JsonGenerator out = JsonWriter.open(to)) {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == ListPage.ENTRIES_FIELD_NUMBER) {
          int limit = in.pushLimit(in.readRawVarint32());
          read(in, page);
          in.popLimit(limit);
          writeEntry(out, page, path(page)).writeEndObject().writeRaw('\n');
        } else {
          in.skipField(tag);
        }
      }
    }
  }

  /** The line of one status at this path, with the members of another object at its end. */
  public byte[] line(FileStatus status, String path, Json more) {
    return line(status.toByteArray(), path, more);
  }

  /** The line of a serialized status, with an empty path. */
  public byte[] withoutPath(byte[] status) {
    return line(status, "", Json.object());
  }

  private byte[] line(byte[] bytes, String path, Json more) {
    try {
      read(CodedInputStream.newInstance(bytes), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream(LINE_BYTES);
    try (JsonGenerator out = JsonWriter.open(line)) {
      writeEntry(out, bytes, path.getBytes(StandardCharsets.UTF_8));
      more.members().forEach((name, value) -> JsonWriter.value(out.writeName(name), value));
      out.writeEndObject().writeRaw('\n');
    }
    return line.toByteArray();
  }

  private void read(CodedInputStream in, byte[] page) throws IOException {
    Arrays.fill(starts, 0);
    Arrays.fill(lengths, 0);
    Arrays.fill(numbers, 0);
    xattrs.clear();
    acl = null;
    timed = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = WireFormat.getTagFieldNumber(tag);
      int type = WireFormat.getTagWireType(tag);
      if (field >= numbers.length) {
        in.skipField(tag);
      } else if (type == WireFormat.WIRETYPE_VARINT) {
        numbers[field] = in.readRawVarint64();
        timed |= field == FileStatus.MTIME_MILLIS_FIELD_NUMBER;
      } else if (type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int length = in.readRawVarint32();
        int start = in.getTotalBytesRead();
        in.skipRawBytes(length);
        if (field == FileStatus.XATTRS_FIELD_NUMBER) {
          xattrs.add(Xattr.parseFrom(com.google.protobuf.ByteString.copyFrom(page, start, length)));
        } else if (field == FileStatus.ACL_FIELD_NUMBER) {
          acl = InodeAcl.parser().parseFrom(page, start, length);
        }
        starts[field] = start;
        lengths[field] = length;
      } else {
        in.skipField(tag);
      }
    }
  }

  private byte[] path(byte[] page) {
    boolean hasPath = has(FileStatus.PATH_FIELD_NUMBER);
    int source = hasPath ? FileStatus.PATH_FIELD_NUMBER : FileStatus.NAME_FIELD_NUMBER;
    int prefix = hasPath ? 0 : parent.length;
    byte[] path = Arrays.copyOf(parent, prefix + lengths[source]);
    System.arraycopy(page, starts[source], path, prefix, lengths[source]);
    return path;
  }

  /** Leaves the object open. */
  private JsonGenerator writeEntry(JsonGenerator out, byte[] page, byte[] path) {
    JsonWriter.string(out.writeStartObject().writeName(PATH), path, 0, path.length);
    for (EntryField field : fields) {
      if (isWritten(field)) {
        writeValue(out.writeName(NAMES[field.ordinal()]), page, field);
      }
    }
    return out;
  }

  private boolean isWritten(EntryField field) {
    return switch (field.form()) {
      case OPTIONAL_TEXT, OPTIONAL_FLAG -> has(field.number());
      case ACL -> acl != null && acl.getUnreadable().isEmpty();
      case ACL_UNREADABLE -> acl != null && !acl.getUnreadable().isEmpty();
      default -> true;
    };
  }

  private boolean has(int source) {
    // Only the modification time can be present and 0.
    return source == FileStatus.MTIME_MILLIS_FIELD_NUMBER
        ? timed
        : numbers[source] != 0 || lengths[source] > 0;
  }

  private JsonGenerator writeValue(JsonGenerator out, byte[] page, EntryField field) {
    int source = field.number();
    long number = numbers[source];
    return switch (field.form()) {
      case KIND -> out.writeString(KINDS[(int) number]);
      case NUMBER -> out.writeNumber(number);
      case DIRECTORY_NUMBER ->
          numbers[FileStatus.KIND_FIELD_NUMBER] == InodeKind.DIRECTORY_VALUE && number >= 0
              ? out.writeNumber(number)
              : out.writeNull();
      case TEXT, OPTIONAL_TEXT -> JsonWriter.string(out, page, starts[source], lengths[source]);
      case MODE -> out.writeString(StatusJson.mode((int) number));
      case MILLIS -> has(source) ? out.writeNumber(number) : out.writeNull();
      case ISO_TIME -> has(source) ? time(out, number) : out.writeNull();
      case FLAG, OPTIONAL_FLAG -> out.writeBoolean(number != 0);
      case XATTRS ->
          xattrs.isEmpty()
              ? out.writeStartArray().writeEndArray()
              : JsonWriter.value(out, xattrs.stream().map(StatusJson::of).toList());
      case ACL ->
          JsonWriter.value(
              out, StatusJson.aclEntries(acl, (int) numbers[FileStatus.MODE_FIELD_NUMBER]));
      case ACL_UNREADABLE -> JsonWriter.value(out, acl.getUnreadable());
    };
  }

  private static JsonGenerator time(JsonGenerator out, long millis) {
    byte[] text = UtcText.of(millis);
    return out.writeRawUTF8String(text, 0, text.length);
  }
}
