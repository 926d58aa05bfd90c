package io.cadastre.core.json;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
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
 * Writes serialized statuses as JSON lines, without parsing them into messages. The lines equal
 * those of {@link StatusJson}, at half the cost. Used by one thread.
 */
public final class StatusLines {
  private static final int LINE_BYTES = 768;
  private static final int FIELD_NUMBERS = 32;
  private static final byte[] EMPTY = {};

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

  // The values of the loaded status and of the next line, by field number.
  private final long[] loaded = new long[FIELD_NUMBERS];
  private final long[] numbers = new long[FIELD_NUMBERS];
  private final byte[][] texts = new byte[FIELD_NUMBERS][];
  private final List<Xattr> xattrs = new ArrayList<>();
  private InodeAcl acl;
  private boolean timed;

  public StatusLines(EntryFields fields) {
    this.fields = Arrays.stream(EntryField.values()).filter(fields::has).toArray(EntryField[]::new);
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
    load(bytes);
    ByteArrayOutputStream line = new ByteArrayOutputStream(LINE_BYTES);
    try (JsonGenerator out = JsonWriter.open(line)) {
      writeEntry(out, path.getBytes(StandardCharsets.UTF_8));
      more.members().forEach((name, value) -> JsonWriter.value(out.writeName(name), value));
      out.writeEndObject().writeRaw('\n');
    }
    return line.toByteArray();
  }

  /** Takes the values of the following lines from a serialized status. */
  public void load(byte[] status) {
    Arrays.fill(loaded, 0);
    Arrays.fill(texts, EMPTY);
    xattrs.clear();
    acl = null;
    timed = false;
    try {
      CodedInputStream in = CodedInputStream.newInstance(status);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        readField(in, tag);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    System.arraycopy(loaded, 0, numbers, 0, FIELD_NUMBERS);
  }

  private void readField(CodedInputStream in, int tag) throws IOException {
    int field = WireFormat.getTagFieldNumber(tag);
    int type = WireFormat.getTagWireType(tag);
    if (field == FileStatus.XATTRS_FIELD_NUMBER) {
      xattrs.add(Xattr.parseFrom(in.readByteArray()));
    } else if (field == FileStatus.ACL_FIELD_NUMBER) {
      acl = InodeAcl.parseFrom(in.readByteArray());
    } else if (field < FIELD_NUMBERS && type == WireFormat.WIRETYPE_VARINT) {
      loaded[field] = in.readRawVarint64();
      timed |= field == FileStatus.MTIME_MILLIS_FIELD_NUMBER;
    } else if (field < FIELD_NUMBERS && type == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      texts[field] = in.readByteArray();
    } else {
      in.skipField(tag);
    }
  }

  /** Sets a number of the following lines. 0 restores the value of the loaded status. */
  public void override(int field, long number) {
    numbers[field] = number != 0 ? number : loaded[field];
  }

  /** Sets a text of the following lines. */
  public void override(int field, byte[] utf8) {
    texts[field] = utf8;
  }

  /** Writes a line with this path, to a generator from {@link JsonWriter#open}. */
  public void write(JsonGenerator out, byte[] path) {
    writeEntry(out, path).writeEndObject().writeRaw('\n');
  }

  /** Leaves the object open. */
  private JsonGenerator writeEntry(JsonGenerator out, byte[] path) {
    JsonWriter.string(out.writeStartObject().writeName(PATH), path);
    for (EntryField field : fields) {
      if (isWritten(field)) {
        writeValue(out.writeName(NAMES[field.ordinal()]), field);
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
        : numbers[source] != 0 || texts[source].length > 0;
  }

  private JsonGenerator writeValue(JsonGenerator out, EntryField field) {
    int source = field.number();
    long number = numbers[source];
    return switch (field.form()) {
      case KIND -> out.writeString(KINDS[(int) number]);
      case NUMBER -> out.writeNumber(number);
      case DIRECTORY_NUMBER ->
          numbers[FileStatus.KIND_FIELD_NUMBER] == InodeKind.DIRECTORY_VALUE && number >= 0
              ? out.writeNumber(number)
              : out.writeNull();
      case TEXT, OPTIONAL_TEXT -> JsonWriter.string(out, texts[source]);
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
