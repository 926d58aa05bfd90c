package io.cadastre.server.model;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.ufs.spi.UfsStatus;

/** What a store or a response has at one path: nothing, a directory, or one version of a file. */
record StoreValue(Type type, long size, String fingerprint) {
  static final StoreValue ABSENT = new StoreValue(Type.ABSENT, 0, "");
  static final StoreValue DIRECTORY = new StoreValue(Type.DIRECTORY, 0, "");

  enum Type {
    ABSENT,
    DIRECTORY,
    FILE
  }

  static StoreValue file(long size, String fingerprint) {
    return new StoreValue(Type.FILE, size, fingerprint);
  }

  static StoreValue of(UfsStatus status) {
    return status.isDirectory() ? DIRECTORY : file(status.size(), status.fingerprint());
  }

  static StoreValue of(FileStatus status) {
    return status.getKind() == InodeKind.DIRECTORY
        ? DIRECTORY
        : file(status.getSize(), status.getFingerprint());
  }

  boolean isAbsent() {
    return type == Type.ABSENT;
  }

  boolean isDirectory() {
    return type == Type.DIRECTORY;
  }

  boolean isFile() {
    return type == Type.FILE;
  }

  @Override
  public String toString() {
    return isFile() ? "file " + fingerprint : isDirectory() ? "directory" : "absent";
  }
}
