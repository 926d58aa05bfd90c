package io.cadastre.hadoop.namespace;

import io.cadastre.hadoop.namespace.ListedEntry.Style;
import io.cadastre.hadoop.store.StoreKinds;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;

/** One inode, as the HTTP API reports it. */
public final class Entry {
  /** The size by which engines split files. It is unrelated to the store's own blocks. */
  public static final long BLOCK_SIZE = 128L << 20;

  private final Map<String, Object> members;
  private final boolean inObjectStore;

  /** An entry of a listing, which does not name its store. */
  Entry(Map<String, Object> members) {
    this.members = members;
    inObjectStore = false;
  }

  Entry(Map<String, Object> members, StoreKinds kinds) throws IOException {
    this.members = members;
    inObjectStore = kinds.isObjectStore(storeUri());
  }

  public boolean isInObjectStore() {
    return inObjectStore;
  }

  public String path() {
    return text("path");
  }

  public boolean isDirectory() {
    return text("type").equals("directory");
  }

  public boolean isFile() {
    return text("type").equals("file");
  }

  public boolean isIncomplete() {
    return Boolean.TRUE.equals(members.get("incomplete"));
  }

  public boolean isCompleteFile() {
    return isFile() && !isIncomplete();
  }

  /** Whether this is an upload to an object store, which shows no object until the upload ends. */
  public boolean isUploading() {
    return isIncomplete() && inObjectStore;
  }

  /** After {@link Cluster#opening}: whether no listing of this path comes from a cache. */
  public boolean isExact() {
    return Boolean.TRUE.equals(members.get("exact"));
  }

  /** After {@link Cluster#opening}: whether the master has just looked the file up in its store. */
  public boolean wasCompared() {
    return Boolean.TRUE.equals(members.get("compared"));
  }

  /** Changes with every change of the entry. */
  public long changeIndex() {
    return number("changeIndex");
  }

  /** The object's ETag, without quotes; empty if it is unknown. The fingerprint is SIZE-ETAG. */
  public String etag() {
    String fingerprint = inObjectStore ? fingerprint() : "";
    return fingerprint.substring(fingerprint.indexOf('-') + 1);
  }

  /** Identifies the version of a file in its store. */
  String fingerprint() {
    return text("fingerprint");
  }

  public long id() throws IOException {
    return required("id");
  }

  public long size() throws IOException {
    return isFile() ? required("size") : number("size");
  }

  public String owner() {
    return text("owner");
  }

  public String group() {
    return text("group");
  }

  public FsPermission mode() {
    return new FsPermission((short) Integer.parseInt(text("mode"), 8));
  }

  /** All entries of the ACL, as getfacl prints them; empty if there is none. */
  @SuppressWarnings("unchecked")
  List<String> acl() {
    return (List<String>) members.getOrDefault("acl", Collections.emptyList());
  }

  /** Why the cluster could not read the ACL; otherwise empty. */
  public String aclUnreadable() {
    return text("aclUnreadable");
  }

  /** The location of the file's contents; empty outside mounts. */
  public String storeUri() {
    return text("storeUri");
  }

  /** The values are in Base64. */
  public Map<String, String> xattrs() {
    Map<String, String> xattrs = new LinkedHashMap<>();
    for (Object xattr : (List<?>) members.getOrDefault("xattrs", Collections.emptyList())) {
      xattrs.put(
          (String) ((Map<?, ?>) xattr).get("name"), (String) ((Map<?, ?>) xattr).get("base64"));
    }
    return xattrs;
  }

  /** 0 if it is unknown, as in Hadoop. */
  public long modifiedMillis() {
    return number("modifiedMillis");
  }

  /** Empty unless this is a symbolic link. */
  String linkTarget() {
    return text("linkTarget");
  }

  /**
   * @param root the file system's own URI
   */
  public LocatedFileStatus status(Path root) throws IOException {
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

  /** The size 0 would hide a file's contents, and the id 0 would match any inode. */
  private long required(String name) throws IOException {
    if (!(members.get(name) instanceof Number)) {
      throw new IOException("The master's entry of " + path() + " has no " + name);
    }
    return number(name);
  }

  private long number(String name) {
    Object value = members.get(name);
    return value instanceof Number ? ((Number) value).longValue() : 0;
  }
}
