package io.cadastre.core.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeAcl;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One inode as JSON. */
public final class StatusJson {
  private static final EntryField[] FIELDS = EntryField.values();

  private StatusJson() {}

  /** Returns all fields of {@link EntryField}. */
  public static Json of(FileStatus status, String path) {
    Json json = Json.object().put("path", path);
    for (EntryField field : FIELDS) {
      put(json, field, status);
    }
    return json;
  }

  private static Json put(Json json, EntryField field, FileStatus status) {
    String name = field.jsonName();
    FieldDescriptor source = field.source();
    return switch (field.form()) {
      case KIND -> json.put(name, type(status));
      case NUMBER, TEXT, FLAG -> json.put(name, status.getField(source));
      case DIRECTORY_NUMBER ->
          json.put(
              name,
              status.getKind() == InodeKind.DIRECTORY && (long) status.getField(source) >= 0
                  ? status.getField(source)
                  : null);
      case OPTIONAL_TEXT, OPTIONAL_FLAG ->
          status.hasField(source) ? json.put(name, status.getField(source)) : json;
      case MODE -> json.put(name, mode(status.getMode()));
      case MILLIS -> json.put(name, status.hasField(source) ? status.getField(source) : null);
      case ISO_TIME ->
          json.put(name, status.hasField(source) ? Json.utc((Long) status.getField(source)) : null);
      case XATTRS -> json.putAll(name, status.getXattrsList(), StatusJson::of);
      case ACL ->
          status.hasAcl() && status.getAcl().getUnreadable().isEmpty()
              ? json.put(name, aclEntries(status.getAcl(), status.getMode()))
              : json;
      case ACL_UNREADABLE -> json.putIfPresent(name, status.getAcl().getUnreadable());
    };
  }

  /** All entries of an ACL, including those that the mode holds, as getfacl prints them. */
  public static List<String> aclEntries(InodeAcl acl, int mode) {
    return InodeAcls.of(acl).entries(mode).stream().map(AclEntry::toString).toList();
  }

  /** Four octal digits. */
  public static String mode(int mode) {
    String digits = Integer.toOctalString(mode);
    return digits.length() >= 4 ? digits : "0000".substring(digits.length()) + digits;
  }

  /** `name`, `base64`, and `text` if the value is UTF-8. */
  public static Json of(Xattr xattr) {
    Json json = Json.object().put("name", xattr.getName());
    utf8(xattr.getValue()).ifPresent(text -> json.put("text", text));
    return json.put("base64", base64(xattr.getValue()));
  }

  /** `file`, `directory`, `symlink`. */
  public static String type(FileStatus status) {
    return status.getKind().name().toLowerCase(Locale.ROOT);
  }

  public static String base64(ByteString value) {
    return Base64.getEncoder().encodeToString(value.toByteArray());
  }

  /** Decodes the bytes; empty if they are not valid UTF-8. */
  public static Optional<String> utf8(ByteString value) {
    try {
      return Optional.of(
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(value.toByteArray()))
              .toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
