package io.cadastre.server.model;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Rename;

/**
 * A call that can remove contents from a bucket. Its paths are keys of that bucket.
 *
 * @param destination empty for a delete
 */
record BucketCall(String mount, Kind kind, String path, String destination) {
  enum Kind {
    RENAME,
    /** A rename that may replace its destination. */
    REPLACE,
    /** Not recursive. */
    DELETE,
    DELETE_CHECKED,
    DELETE_UNCHECKED
  }

  /** Whether a key is this path, its marker, or below it. */
  static boolean covers(String path, String key) {
    return key.equals(path) || key.startsWith(path + "/");
  }

  boolean renames() {
    return kind == Kind.RENAME || kind == Kind.REPLACE;
  }

  boolean hasSource(String key) {
    return covers(path, key);
  }

  boolean hasDestination(String key) {
    return renames() && covers(destination, key);
  }

  String destinationOf(String key) {
    return destination + key.substring(path.length());
  }

  String sourceOf(String key) {
    return path + key.substring(destination.length());
  }

  String namespacePath() {
    return mount + "/" + path;
  }

  CallRequest.Builder request() {
    CallRequest.Builder request = CallRequest.newBuilder();
    return renames()
        ? request.setRename(
            Rename.newBuilder()
                .setSource(namespacePath())
                .setDestination(mount + "/" + destination)
                .setOverwrite(kind == Kind.REPLACE))
        : request.setDelete(
            Delete.newBuilder()
                .setPath(namespacePath())
                .setRecursive(kind != Kind.DELETE)
                .setUnchecked(kind == Kind.DELETE_UNCHECKED));
  }

  @Override
  public String toString() {
    return mount + " " + kind + " " + path + (renames() ? " to " + destination : "");
  }
}
