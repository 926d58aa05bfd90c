package io.cadastre.hadoop.write;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.read.Reads;
import io.cadastre.hadoop.store.Place;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.logging.Logger;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.AclUtil;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;

/**
 * The namespace as a side of a copy. A file in HDFS or on a disk belongs to the engine that wrote
 * it, so the engine sets its permissions in the store. The cluster sets all others. Thread-safe.
 */
public final class ClusterSide implements Side {
  private final Cluster cluster;
  private final Stores stores;

  public ClusterSide(Cluster cluster, Stores stores) {
    this.cluster = cluster;
    this.stores = stores;
  }

  private static String name(Path path) {
    return path.toUri().getPath();
  }

  @Override
  public Place place(Path path) throws IOException {
    return cluster.mounts().placeOf(path);
  }

  @Override
  public Version version(Path path) throws IOException {
    Entry file = Reads.readable(cluster.sourceFile(name(path)));
    return file.isInObjectStore()
        ? Reads.inStore(cluster, file, this::versionOfObject)
        : new Copied(Reads.readable(cluster.refresh(name(path))), null);
  }

  private Version versionOfObject(Entry file) throws IOException {
    FileStatus object = inStore(file);
    boolean current = Reads.isSameVersion(file, object);
    return new Copied(current ? file : Reads.readable(cluster.refresh(file.path())), object);
  }

  private FileStatus inStore(Entry file) throws IOException {
    Path place = Stores.path(file.storeUri());
    return stores.of(place).getFileStatus(place);
  }

  private final class Copied implements Version {
    private final Entry file;

    /** Null outside object stores. */
    private final FileStatus object;

    Copied(Entry file, FileStatus object) {
      this.file = file;
      this.object = object;
    }

    @Override
    public long length() throws IOException {
      return object == null ? file.size() : object.getLen();
    }

    @Override
    public long modifiedMillis() {
      return file.modifiedMillis();
    }

    @Override
    public void delete(boolean targetUnknown) throws IOException {
      // An object that is copied onto itself keeps its ETag.
      if (targetUnknown
          && object != null
          && inStore(file).getModificationTime() != object.getModificationTime()) {
        throw Cluster.changed(file.path());
      }
      try {
        cluster.deleteVersion(file);
      } catch (Refusal e) {
        if (!e.is("INODE_CHANGED")) {
          throw e;
        }
        cluster.tryRefresh(file.path());
        throw (IOException) Cluster.changed(file.path()).initCause(e);
      }
    }
  }

  private Optional<Entry> find(Path path, boolean current) throws IOException {
    try {
      Entry entry = cluster.status(name(path));
      // Only the namespace has an object's permissions.
      return Optional.of(current && !entry.isInObjectStore() ? cluster.refresh(name(path)) : entry);
    } catch (Refusal e) {
      if (e.is("NOT_FOUND") || e.is("NOT_A_DIRECTORY")) {
        return Optional.empty();
      }
      throw e.forHadoop(name(path));
    }
  }

  @Override
  public void refresh(Path directory) throws IOException {
    cluster.refreshChildren(name(directory));
  }

  @Override
  public boolean findsInStore(Path source) throws IOException {
    return cluster.findsInStore(name(source));
  }

  @Override
  public boolean wasStale(Path path) throws IOException {
    return cluster.wasStale(name(path));
  }

  @Override
  public boolean has(Path path) throws IOException {
    return find(path, false).isPresent();
  }

  @Override
  public boolean isFile(Path path) throws IOException {
    return find(path, false).filter(Entry::isFile).isPresent();
  }

  @Override
  public Optional<Access> access(Path path) throws IOException {
    Optional<Entry> entry = find(path, true);
    return entry.isPresent() ? Optional.of(Access.of(entry.get())) : Optional.empty();
  }

  /** The file in its store, if the engine sets its permissions there. */
  private Optional<Path> ownFile(Path path) throws IOException {
    Entry entry = cluster.status(name(path));
    return entry.isFile() && !entry.isInObjectStore()
        ? Optional.of(Stores.path(entry.storeUri()))
        : Optional.empty();
  }

  @Override
  public void adopt(Path path, Access current, Access model) throws IOException {
    Optional<Path> file = ownFile(path);
    Optional<java.nio.file.Path> local = file.flatMap(Stores::onDisk);
    if (local.isPresent()) {
      DiskSide.adopt(local.get(), model);
      return;
    }
    if (!current.group.equals(model.group)) {
      trySetOwner(path, file, null, model.group);
    }
    if (file.isPresent() && model.acl != null && !current.hasAclOf(model)) {
      FileSystem store = stores.of(file.get());
      // The mask stays closed until the mode is set.
      FsPermission closed = new FsPermission((short) (current.mode & 0700));
      try {
        store.setAcl(file.get(), AclUtil.getAclFromPermAndEntries(closed, model.acl));
      } catch (IOException | UnsupportedOperationException e) {
        // The store has no ACLs, so the mode will be narrower.
      }
    }
    if (!current.owner.equals(model.owner)) {
      trySetOwner(path, file, model.owner, null);
    }
  }

  private void trySetOwner(Path path, Optional<Path> file, String owner, String group)
      throws IOException {
    try {
      if (file.isPresent()) {
        stores.of(file.get()).setOwner(file.get(), owner, group);
      } else {
        cluster.change("attributes", "path", name(path), "owner", owner, "group", group);
      }
    } catch (AccessControlException | Refusal e) {
      // The entry keeps its own, and the mode allows for that.
    }
  }

  @Override
  public void setMode(Path path, int bits) throws IOException {
    FsPermission mode = new FsPermission((short) bits);
    Optional<Path> file = ownFile(path);
    if (!file.isPresent()) {
      cluster.change("attributes", "path", name(path), "mode", Cluster.octal(mode));
      return;
    }
    stores.of(file.get()).setPermission(file.get(), mode);
    cluster.refresh(name(path));
  }

  long modifiedMillis(Path path) throws IOException {
    return cluster.status(name(path)).modifiedMillis();
  }

  @Override
  public void setModified(Path path, long millis) throws IOException {
    if (cluster.status(name(path)).modifiedMillis() == millis) {
      return;
    }
    Optional<Path> file = ownFile(path);
    if (file.isPresent()) {
      stores.of(file.get()).setTimes(file.get(), millis, -1);
      cluster.refresh(name(path));
    } else {
      cluster.change("attributes", "path", name(path), "modifiedMillis", millis);
    }
  }

  @Override
  public Map<String, String> xattrs(Path path) throws IOException {
    return cluster.status(name(path)).xattrs();
  }

  @Override
  public boolean setXattrs(Path path, Map<String, String> xattrs) throws IOException {
    cluster.change("attributes", "path", name(path), "binaryXattrs", xattrs);
    return true;
  }

  private static boolean holdsXattrs(String storeUri) {
    return storeUri.startsWith("file:")
        || (!storeUri.isEmpty() && Stores.isInHdfs(Stores.path(storeUri)));
  }

  @Override
  public Map<String, byte[]> xattrsInStore(Path path) throws IOException {
    String uri = cluster.status(name(path)).storeUri();
    if (!holdsXattrs(uri)) {
      return Collections.emptyMap();
    }
    Path place = Stores.path(uri);
    if (!Stores.isInHdfs(place)) {
      return DiskSide.xattrsOf(DiskSide.onDisk(place));
    }
    Map<String, byte[]> xattrs = new TreeMap<>(stores.of(place).getXAttrs(place));
    xattrs.keySet().removeIf(name -> !name.startsWith(DiskSide.USER_XATTR));
    return xattrs;
  }

  @Override
  public void setXattrInStore(Path path, String name, byte[] value) throws IOException {
    String uri = cluster.status(name(path)).storeUri();
    if (!holdsXattrs(uri)) {
      throw new IOException(path + " is neither in HDFS nor on a disk");
    }
    Path place = Stores.path(uri);
    if (Stores.isInHdfs(place)) {
      stores.of(place).setXAttr(place, name, value);
    } else {
      DiskSide.setXattr(DiskSide.onDisk(place), name, value);
    }
  }

  @Override
  public boolean deleteIfEmpty(Path path) throws IOException {
    Entry directory = cluster.status(name(path));
    if (!directory.isDirectory()) {
      return false;
    }
    try {
      cluster.change("delete", "path", name(path), "id", directory.id());
      return true;
    } catch (Refusal e) {
      if (e.is("NOT_EMPTY") || e.is("OUT_OF_SYNC")) {
        // Lets the next attempt list what this one has missed.
        refresh(path);
        return Refusal.isForExclusion(e) && staysForExcluded(path);
      }
      throw e;
    }
  }

  /** Warns if a directory that cannot be deleted shows no file. */
  private boolean staysForExcluded(Path directory) throws IOException {
    if (((Number) cluster.count(name(directory)).get("files")).longValue() > 0) {
      return false;
    }
    Logger.getLogger(ClusterSide.class.getName())
        .warning(
            directory
                + " stays, because it holds names that its mount excludes. They were not moved");
    return true;
  }
}
