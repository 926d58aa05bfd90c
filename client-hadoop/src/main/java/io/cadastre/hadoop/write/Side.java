package io.cadastre.hadoop.write;

import io.cadastre.hadoop.store.Place;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;

/**
 * What a copy needs from a file system that holds a source or a target: the namespace, or the local
 * disk. All paths are qualified.
 */
public interface Side {
  /** One version of a file. */
  interface Version {
    long length() throws IOException;

    /** 0 if it is unknown. */
    long modifiedMillis();

    /**
     * Deletes the file, and throws if it has another version.
     *
     * @param targetUnknown whether the copy went to another file system, and thus perhaps onto the
     *     file itself
     */
    void delete(boolean targetUnknown) throws IOException;
  }

  Place place(Path path) throws IOException;

  /** The version that the store has now. */
  Version version(Path file) throws IOException;

  /** Makes the next listing of a directory show what the store has now. */
  default void refresh(Path directory) throws IOException {}

  /** Looks for a source that seemed missing. If it exists, the next call finds it too. */
  default boolean findsInStore(Path source) throws IOException {
    return false;
  }

  /** Compares an entry with the store, and returns whether it was deleted or replaced there. */
  default boolean wasStale(Path path) throws IOException {
    return false;
  }

  boolean has(Path path) throws IOException;

  boolean isFile(Path path) throws IOException;

  /** What the store has now; empty if the path does not exist. */
  Optional<Access> access(Path path) throws IOException;

  /** Gives an entry as much of the model's owner, group and ACL as the caller may set. */
  void adopt(Path path, Access current, Access model) throws IOException;

  void setMode(Path path, int mode) throws IOException;

  void setModified(Path path, long millis) throws IOException;

  /** The extended attributes in the namespace, with their values in Base64. */
  default Map<String, String> xattrs(Path path) throws IOException {
    return Collections.emptyMap();
  }

  /** Returns false outside the namespace. */
  default boolean setXattrs(Path path, Map<String, String> xattrs) throws IOException {
    return false;
  }

  /** The store's own extended attributes whose names start with {@code user.}. */
  Map<String, byte[]> xattrsInStore(Path path) throws IOException;

  void setXattrInStore(Path path, String name, byte[] value) throws IOException;

  /**
   * Deletes a directory. Returns false if the path is not an empty directory. One that holds only
   * names that its mount excludes counts as empty, but stays.
   */
  boolean deleteIfEmpty(Path directory) throws IOException;

  /**
   * Gives an entry the most of a mode that grants no more than any of the originals. If they limit
   * that mode, the entry first takes after the first of them, so that its users keep their access.
   *
   * @param added the bits that the entry should have besides its own
   */
  default void limit(Path path, int added, List<Access> originals) throws IOException {
    Optional<Access> found = access(path);
    if (!found.isPresent()) {
      return;
    }
    Access copy = found.get();
    int wanted = copy.mode | added;
    Access model = originals.get(0);
    if (originals.stream().anyMatch(original -> original.limit(wanted) != wanted)
        && !(copy.owner.equals(model.owner)
            && copy.group.equals(model.group)
            && copy.hasAclOf(model))) {
      adopt(path, copy, model);
      copy = access(path).orElse(copy);
    }
    int mode = wanted;
    for (Access original : originals) {
      mode = original.limit(mode, copy);
    }
    if (mode != copy.mode) {
      setMode(path, mode);
    }
  }
}
