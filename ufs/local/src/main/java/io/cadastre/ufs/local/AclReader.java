package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.core.inode.AclEntry.Scope;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads POSIX and NFSv4 ACLs: one system call for a file, two for a directory, none for a symbolic
 * link. An ACL that cannot be read or translated is {@link Acl#unreadable}. A failure that may be
 * temporary is an exception, like a failure to read the entry itself. Thread-safe.
 */
final class AclReader {
  /** The mount option that lets the mode alone decide. */
  static final String IGNORE = "file.acls.ignore";

  static final byte[] ACCESS = Libc.terminated("system.posix_acl_access");
  private static final byte[] DEFAULT = Libc.terminated("system.posix_acl_default");
  static final byte[] NFS4 = Libc.terminated("system.nfs4_acl");
  private static final byte[] ABSENT = {};

  /** Short, because another file system can get the device number after an unmount. */
  private static final long DEVICE_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PrincipalNames names;
  private final boolean ignored;

  /** The file system that was last found to have no NFSv4 ACLs; initially null. */
  private volatile Device withoutNfs4;

  private record Device(long number, long checkedNanos) {}

  /** An ACL, and the mode that goes with it. See {@link Nfs4Acl#toPosix} for why it can differ. */
  record Permissions(int mode, Acl acl) {}

  AclReader(PrincipalNames names, boolean ignored) {
    this.names = names;
    this.ignored = ignored;
  }

  /**
   * Returns the permissions of a file or directory; without an ACL if the mount ignores ACLs.
   *
   * @param path does not end in a symbolic link that should be followed
   */
  Permissions read(Path path, FileAttributes attributes) throws IOException {
    int mode = attributes.mode();
    if (!applies(attributes)) {
      return new Permissions(mode, Acl.NONE);
    }
    if (Libc.unavailableReason().isPresent()) {
      return unreadable(mode, Libc.unavailableReason().get());
    }
    try {
      Optional<Nfs4Acl> nfs4 = nfs4(path, attributes);
      return nfs4.isPresent()
          ? nfs4.get().toPosix(mode, attributes.isDirectory())
          : new Permissions(mode, posix(path, attributes));
    } catch (AccessDeniedException e) {
      return unreadable(mode, "the file system does not let the master read it");
    } catch (IllegalArgumentException e) {
      return unreadable(mode, e.getMessage());
    }
  }

  /** Whether {@link #read} accesses the entry. */
  boolean applies(FileAttributes attributes) {
    return !ignored && !attributes.isSymlink();
  }

  /**
   * Returns the ACL from which a directory's new children inherit. The file system applies it even
   * if the mount ignores ACLs.
   *
   * @return empty if only the file system knows the mode that a child will get
   */
  Optional<Acl> inheritance(Path directory, FileAttributes attributes, boolean childIsDirectory)
      throws IOException {
    if (Libc.unavailableReason().isPresent()) {
      return ignored || !Libc.IS_LINUX ? Optional.of(Acl.NONE) : Optional.empty();
    }
    try {
      Optional<Nfs4Acl> nfs4 = nfs4(directory, attributes);
      if (nfs4.isPresent()) {
        return nfs4.get().isInheritedBy(childIsDirectory)
            ? Optional.empty()
            : Optional.of(Acl.NONE);
      }
      return Optional.of(Acl.of(entries(directory, DEFAULT, Scope.DEFAULT)));
    } catch (AccessDeniedException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * NFSv4 comes first, because on some kernels its client reports that an entry has no POSIX ACL,
   * instead of that it does not support them.
   */
  private Optional<Nfs4Acl> nfs4(Path path, FileAttributes attributes) throws IOException {
    Device known = withoutNfs4;
    long now = System.nanoTime();
    if (known != null
        && known.number == attributes.device()
        && now - known.checkedNanos < DEVICE_TTL_NANOS) {
      return Optional.empty();
    }
    Optional<byte[]> value = Libc.attribute(path, NFS4);
    // A symbolic link that has replaced the entry says nothing about the file system.
    if (value.isEmpty() && FileAttributes.of(path).sameFile(attributes)) {
      withoutNfs4 = new Device(attributes.device(), now);
    }
    return value.orElse(ABSENT).length == 0
        ? Optional.empty()
        : Optional.of(Nfs4Acl.decode(value.get(), names));
  }

  private Acl posix(Path path, FileAttributes attributes) throws IOException {
    List<AclEntry> entries = entries(path, ACCESS, Scope.ACCESS);
    if (attributes.isDirectory()) {
      entries = new ArrayList<>(entries);
      entries.addAll(entries(path, DEFAULT, Scope.DEFAULT));
    }
    return entries.isEmpty() ? Acl.NONE : Acl.of(entries);
  }

  private List<AclEntry> entries(Path path, byte[] attribute, Scope scope) throws IOException {
    return PosixAcl.decode(Libc.attribute(path, attribute).orElse(ABSENT), scope, names);
  }

  private static Permissions unreadable(int mode, String reason) {
    return new Permissions(
        mode,
        Acl.unreadable(reason + ". To check only modes, set the mount option " + IGNORE + "=true"));
  }
}
