package io.cadastre.core.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.cadastre.core.api.proto.FileStatus;

/**
 * The JSON fields of an entry after {@code path}. {@link StatusJson}, {@link StatusLines} and the
 * HTTP reference are all derived from this table. Add new fields at the end: ETags contain their
 * positions.
 */
public enum EntryField {
  TYPE("type", Form.KIND, FileStatus.KIND_FIELD_NUMBER, "`file`, `directory` or `symlink`."),
  ID("id", Form.NUMBER, FileStatus.ID_FIELD_NUMBER, "The inode id."),
  SIZE("size", Form.NUMBER, FileStatus.SIZE_FIELD_NUMBER, "The size in bytes."),
  CHILD_COUNT(
      "childCount",
      Form.DIRECTORY_NUMBER,
      FileStatus.CHILD_COUNT_FIELD_NUMBER,
      "The number of children of a directory; null for other types. It is also null on an exact mount and where the directory may not be loaded, unless the listing is recursive or has totals."),
  OWNER("owner", Form.TEXT, FileStatus.OWNER_FIELD_NUMBER, "The owning user."),
  GROUP("group", Form.TEXT, FileStatus.GROUP_FIELD_NUMBER, "The owning group."),
  MODE(
      "mode", Form.MODE, FileStatus.MODE_FIELD_NUMBER, "The permission bits as four octal digits."),
  MODIFIED_MILLIS(
      "modifiedMillis",
      Form.MILLIS,
      FileStatus.MTIME_MILLIS_FIELD_NUMBER,
      "The modification time; null if it is unknown."),
  MODIFIED("modified", MODIFIED_MILLIS),
  CHANGED_MILLIS(
      "changedMillis",
      Form.MILLIS,
      FileStatus.CTIME_MILLIS_FIELD_NUMBER,
      "The time of the last change of the inode (ctime)."),
  CHANGED("changed", CHANGED_MILLIS),
  CREATED_MILLIS(
      "createdMillis",
      Form.MILLIS,
      FileStatus.CREATED_MILLIS_FIELD_NUMBER,
      "The time at which the inode was created."),
  CREATED("created", CREATED_MILLIS),
  INCOMPLETE(
      "incomplete",
      Form.FLAG,
      FileStatus.INCOMPLETE_FIELD_NUMBER,
      "True for a file that was created and is not completed yet."),
  LINK_TARGET(
      "linkTarget",
      Form.OPTIONAL_TEXT,
      FileStatus.LINK_TARGET_FIELD_NUMBER,
      "The target of a symbolic link."),
  STORE_URI(
      "storeUri",
      Form.OPTIONAL_TEXT,
      FileStatus.STORE_URI_FIELD_NUMBER,
      "The location in the store. Absent outside mounts and in listings."),
  MOUNT_POINT(
      "mountPoint",
      Form.FLAG,
      FileStatus.MOUNT_POINT_FIELD_NUMBER,
      "True for the root of a mount."),
  FINGERPRINT(
      "fingerprint",
      Form.OPTIONAL_TEXT,
      FileStatus.FINGERPRINT_FIELD_NUMBER,
      "The store's version identifier of the content, such as an ETag."),
  SYNCED_MILLIS(
      "syncedMillis",
      Form.MILLIS,
      FileStatus.SYNCED_MILLIS_FIELD_NUMBER,
      "When the entry was last compared with the store; null if never. In a listing, only"
          + " comparisons of this entry alone count."),
  SYNCED("synced", SYNCED_MILLIS),
  CHILDREN_SYNCED_MILLIS(
      "childrenSyncedMillis",
      Form.MILLIS,
      FileStatus.CHILDREN_SYNCED_MILLIS_FIELD_NUMBER,
      "When the children of a directory were last compared with the store; null if never, and in"
          + " listings."),
  CHILDREN_SYNCED("childrenSynced", CHILDREN_SYNCED_MILLIS),
  SYNC_DUE(
      "syncDue",
      Form.OPTIONAL_TEXT,
      FileStatus.DUE_FIELD_NUMBER,
      "An explanation for people of whether the next access will sync the entry."),
  CHANGE_INDEX(
      "changeIndex",
      Form.NUMBER,
      FileStatus.CHANGE_INDEX_FIELD_NUMBER,
      "The state index of the last change of the inode."),
  XATTRS("xattrs", Form.XATTRS, FileStatus.XATTRS_FIELD_NUMBER, "The extended attributes."),
  ACL(
      "acl",
      Form.ACL,
      FileStatus.ACL_FIELD_NUMBER,
      "If the entry has an ACL: all entries, as getfacl prints them, such as `user:carol:r-x`."
          + " The group bits of `mode` are its mask, if it has one."),
  ACL_UNREADABLE(
      "aclUnreadable",
      Form.ACL_UNREADABLE,
      FileStatus.ACL_FIELD_NUMBER,
      "Instead of `acl`: why the store's ACL could not be read. Only the owner and superusers"
          + " then have access."),
  ABANDONED(
      "abandoned",
      Form.OPTIONAL_FLAG,
      FileStatus.ABANDONED_FIELD_NUMBER,
      "True for a file that expired before its writer completed it, and may be truncated.");

  /** How a field of {@link FileStatus} is written. */
  public enum Form {
    KIND,
    NUMBER,
    /** A number for a directory, and null for other types. */
    DIRECTORY_NUMBER,
    TEXT,
    /** Omitted if empty. */
    OPTIONAL_TEXT,
    MODE,
    /** Unix milliseconds, or null if the status does not have the field. */
    MILLIS,
    /** ISO-8601, or null if the status does not have the field. */
    ISO_TIME,
    FLAG,
    /** Omitted if false. */
    OPTIONAL_FLAG,
    XATTRS,
    /** Omitted unless the entry has a readable ACL. */
    ACL,
    /** Omitted unless the entry has an unreadable ACL. */
    ACL_UNREADABLE
  }

  private final String jsonName;
  private final Form form;
  private final int number;
  private final String description;

  EntryField(String jsonName, Form form, int number, String description) {
    this.jsonName = jsonName;
    this.form = form;
    this.number = number;
    this.description = description;
  }

  EntryField(String jsonName, EntryField millis) {
    this(jsonName, Form.ISO_TIME, millis.number, "The same time in ISO-8601.");
  }

  public String jsonName() {
    return jsonName;
  }

  public Form form() {
    return form;
  }

  public String description() {
    return description;
  }

  /** The number of the field of {@link FileStatus} that holds the value. */
  int number() {
    return number;
  }

  FieldDescriptor source() {
    return FileStatus.getDescriptor().findFieldByNumber(number);
  }
}
