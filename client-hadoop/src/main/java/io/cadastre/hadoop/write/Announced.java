package io.cadastre.hadoop.write;

import io.cadastre.hadoop.namespace.Cluster;
import java.io.IOException;
import java.util.Map;

/** A file that the cluster has allowed a client to write, usually with an incomplete entry. */
final class Announced {
  private final Cluster cluster;
  private String path;
  private final long id;
  private String storeUri;
  private final boolean inheritsAcl;
  private boolean removed;

  private Announced(Cluster cluster, String path, Map<String, Object> answer) {
    this.cluster = cluster;
    this.path = path;
    id = (Long) answer.get("id");
    storeUri = (String) answer.getOrDefault("storeUri", "");
    inheritsAcl = Boolean.TRUE.equals(answer.get("inheritsAcl"));
  }

  /** Asks the cluster, which checks permissions and makes the parents. */
  static Announced at(Cluster cluster, String path, NewFile.Wish wish, boolean overwrite)
      throws IOException {
    return new Announced(
        cluster,
        path,
        cluster.create(
            "create", wish.mode, "path", path, "parents", wish.parents, "overwrite", overwrite));
  }

  String path() {
    return path;
  }

  /** Where its bytes go; empty outside mounts. */
  String storeUri() {
    return storeUri;
  }

  /** Whether a default ACL decides the file's mode. */
  boolean inheritsAcl() {
    return inheritsAcl;
  }

  /** False for an overwrite in an object store, which leaves the path as it is. */
  boolean hasEntry() {
    return id != 0;
  }

  /** Renames the file over another one in its directory. Its stream stays open. */
  void replace(String destination) throws IOException {
    cluster.replace(path, destination);
    storeUri =
        storeUri.substring(0, storeUri.lastIndexOf('/'))
            + destination.substring(destination.lastIndexOf('/'));
    path = destination;
    opened();
  }

  /** Tells the cluster that the store has the writer's file, so that it hides no later one. */
  void opened() {
    try {
      cluster.change("complete", "path", path, "id", id, "opened", true);
    } catch (IOException e) {
      // The write can succeed without that, and its completion reports what is wrong.
    }
  }

  /** Completes the entry, if it is still this writer's. */
  void complete() throws IOException {
    cluster.change("complete", "path", path, "id", id);
  }

  /** Removes the entry, if it is still this writer's, and leaves the store alone. */
  void forget(Exception cause) {
    remove(true, cause);
  }

  /** As {@link #forget}, for an upload whose object can no longer appear. */
  void abort(Exception cause) {
    if (hasEntry()) {
      forget(cause);
    } else if (!removed) {
      // A second call would end the upload of another writer.
      removed = true;
      try {
        cluster.change("abort", "path", path);
      } catch (IOException e) {
        // The upload expires instead.
        cause.addSuppressed(e);
      }
    }
  }

  /** As {@link #forget}, and then loads whatever the store has at the path. */
  void yieldToStore(Exception cause) {
    forget(cause);
    cluster.tryRefresh(path);
  }

  /** Removes the entry and its file in the store, if the entry is still this writer's. */
  void delete(Exception cause) {
    remove(false, cause);
  }

  private void remove(boolean cadastreOnly, Exception cause) {
    try {
      // The id 0 would match any inode.
      if (hasEntry() && !removed) {
        cluster.change("delete", "path", path, "id", id, "cadastreOnly", cadastreOnly);
        removed = true;
      }
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }
}
