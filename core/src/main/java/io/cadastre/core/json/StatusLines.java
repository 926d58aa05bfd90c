package io.cadastre.core.json;

import static io.cadastre.core.json.JsonBytes.constant;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Writes the entries of a serialized page as JSON lines, without creating an object for each entry.
 * The lines equal those of {@link StatusJson}. An instance serves one listing, on one thread.
 */
public final class StatusLines {
  private static final byte[] NULL = constant("null");
  private static final int LAST_OCTAL_OF_FOUR = 07777;

  private final JsonBytes out = new JsonBytes(8 << 10);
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
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == ListPage.ENTRIES_FIELD_NUMBER) {
        int length = in.readRawVarint32();
        int limit = in.pushLimit(length);
        read(in, page);
        in.popLimit(limit);
        out.raw(PATH);
        path(page);
        otherFields(page);
        out.raw(END);
      } else {
        in.skipField(tag);
      }
    }
    out.drain(to);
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
    byte[] utf8 = path.getBytes(StandardCharsets.UTF_8);
    out.raw(PATH).escaped(utf8, 0, utf8.length);
    otherFields(bytes);
    more.forEach(out::member);
    return out.raw(END).take();
  }

  private void read(CodedInputStream in, byte[] page) throws IOException {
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

  private static final byte[] PATH = constant("{\"path\":\"");
  private static final byte[] END = constant("}\n");
  private static final byte[] NO_XATTRS = constant("[]");
  private static final byte[] QUOTE = constant("\"");

  /** What precedes the value of each field. */
  private static final byte[][] NAMES =
      Arrays.stream(EntryField.values())
          .map(field -> constant(",\"" + field.jsonName() + "\":"))
          .toArray(byte[][]::new);

  private static final byte[][] KINDS = kinds();

  private static byte[][] kinds() {
    byte[][] kinds = new byte[InodeKind.values().length][];
    for (int number = 0; InodeKind.forNumber(number) != null; number++) {
      kinds[number] = constant(InodeKind.forNumber(number).name().toLowerCase(Locale.ROOT));
    }
    return kinds;
  }

  private void path(byte[] page) {
    if (lengths[FileStatus.PATH_FIELD_NUMBER] > 0) {
      text(page, FileStatus.PATH_FIELD_NUMBER);
    } else {
      out.escaped(parent, 0, parent.length);
      text(page, FileStatus.NAME_FIELD_NUMBER);
    }
  }

  private void otherFields(byte[] page) {
    out.raw(QUOTE);
    for (EntryField field : fields) {
      if (isWritten(field)) {
        out.raw(NAMES[field.ordinal()]);
        value(page, field.form(), field.number());
      }
    }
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

  private JsonBytes value(byte[] page, EntryField.Form form, int source) {
    long number = numbers[source];
    return switch (form) {
      case KIND -> out.raw(QUOTE).raw(KINDS[(int) number]).raw(QUOTE);
      case NUMBER -> out.number(number);
      case DIRECTORY_NUMBER ->
          numbers[FileStatus.KIND_FIELD_NUMBER] == InodeKind.DIRECTORY_VALUE && number >= 0
              ? out.number(number)
              : out.raw(NULL);
      case TEXT, OPTIONAL_TEXT ->
          out.raw(QUOTE).escaped(page, starts[source], lengths[source]).raw(QUOTE);
      case MODE -> mode((int) number);
      case MILLIS -> has(source) ? out.number(number) : out.raw(NULL);
      case ISO_TIME -> has(source) ? out.utc(number) : out.raw(NULL);
      case FLAG, OPTIONAL_FLAG -> out.bool(number != 0);
      case XATTRS -> out.raw(xattrs.isEmpty() ? NO_XATTRS : constant(xattrArray()));
      case ACL -> aclEntries();
      case ACL_UNREADABLE -> quoted(acl.getUnreadable());
    };
  }

  private JsonBytes aclEntries() {
    String before = "[";
    for (String entry : StatusJson.aclEntries(acl, (int) numbers[FileStatus.MODE_FIELD_NUMBER])) {
      out.raw(constant(before));
      quoted(entry);
      before = ",";
    }
    return out.raw(constant("]"));
  }

  private JsonBytes quoted(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return out.raw(QUOTE).escaped(utf8, 0, utf8.length).raw(QUOTE);
  }

  private String xattrArray() {
    return xattrs.stream()
        .map(xattr -> StatusJson.of(xattr).toString())
        .collect(Collectors.joining(",", "[", "]"));
  }

  private void text(byte[] page, int source) {
    out.escaped(page, starts[source], lengths[source]);
  }

  private JsonBytes mode(int mode) {
    out.raw(QUOTE);
    if (mode < 0 || mode > LAST_OCTAL_OF_FOUR) {
      out.raw(constant(StatusJson.mode(mode)));
    } else {
      for (int shift = 9; shift >= 0; shift -= 3) {
        out.number(mode >> shift & 7);
      }
    }
    return out.raw(QUOTE);
  }
}
