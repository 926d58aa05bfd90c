package io.cadastre.hadoop;

import io.cadastre.hadoop.ListedEntry.Style;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/** One inode, as the HTTP API reports it. */
final class Entry {
  /** The size by which engines split files. It is unrelated to the store's own blocks. */
  static final long BLOCK_SIZE = 128L << 20;

  private final Map<String, Object> members;

  Entry(Map<String, Object> members) {
    this.members = members;
  }

  String path() {
    return text("path");
  }

  boolean isDirectory() {
    return text("type").equals("directory");
  }

  boolean isFile() {
    return text("type").equals("file");
  }

  boolean isIncomplete() {
    return Boolean.TRUE.equals(members.get("incomplete"));
  }

  boolean isCompleteFile() {
    return isFile() && !isIncomplete();
  }

  /** Whether this is an upload to an object store, which shows no object until the upload ends. */
  boolean isUploading() {
    return isIncomplete() && Stores.isObjectStore(storeUri());
  }

  /** Changes with every change of the entry. */
  long changeIndex() {
    return number("changeIndex");
  }

  /** The object's ETag, without quotes; empty if it is unknown. The fingerprint is SIZE-ETAG. */
  String etag() {
    String fingerprint = Stores.isObjectStore(storeUri()) ? fingerprint() : "";
    return fingerprint.substring(fingerprint.indexOf('-') + 1);
  }

  /** Identifies the version of a file in its store. */
  String fingerprint() {
    return text("fingerprint");
  }

  long id() {
    return number("id");
  }

  long size() {
    return number("size");
  }

  String owner() {
    return text("owner");
  }

  String group() {
    return text("group");
  }

  FsPermission mode() {
    return new FsPermission((short) Integer.parseInt(text("mode"), 8));
  }

  /** All entries of the ACL, as getfacl prints them; empty if there is none. */
  @SuppressWarnings("unchecked")
  List<String> acl() {
    return (List<String>) members.getOrDefault("acl", Collections.emptyList());
  }

  /** Why the cluster could not read the ACL; otherwise empty. */
  String aclUnreadable() {
    return text("aclUnreadable");
  }

  /** The location of the file's contents; empty outside mounts. */
  String storeUri() {
    return text("storeUri");
  }

  long modifiedMillis() {
    return number("modifiedMillis");
  }

  /** Empty unless this is a symbolic link. */
  String linkTarget() {
    return text("linkTarget");
  }

  /**
   * @param root the file system's own URI
   */
  LocatedFileStatus status(Path root) {
    return new Style(members).status(path(root, path()), size(), modifiedMillis());
  }

  /** A path of the namespace as a path of a file system. */
  static Path path(Path root, String path) {
    return new Path(root.toUri().getScheme(), root.toUri().getAuthority(), path);
  }

  private String text(String name) {
    Object value = members.get(name);
    return value == null ? "" : value.toString();
  }

  private long number(String name) {
    Object value = members.get(name);
    return value instanceof Number ? ((Number) value).longValue() : 0;
  }
}
