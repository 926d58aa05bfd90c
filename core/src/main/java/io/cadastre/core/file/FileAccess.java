package io.cadastre.core.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;

/**
 * The owner, group, mode and ACL of a file, for the file that replaces it. If the caller may not
 * set all of them, nobody but the caller gains access.
 */
final class FileAccess {
  private static final byte[] POSIX = Libc.terminated("system.posix_acl_access");
  private static final byte[] NFS4 = Libc.terminated("system.nfs4_acl");
  private static final byte[] ABSENT = {};

  private final int uid;
  private final int gid;

  /** Without setuid and setgid, which a write clears too. */
  private final int mode;

  private final boolean aclKnown;
  private final byte[] posixAcl;
  private final byte[] nfs4Acl;

  private FileAccess(Path file) throws IOException {
    Map<String, Object> attributes = Files.readAttributes(file, "unix:uid,gid,mode");
    uid = (int) attributes.get("uid");
    gid = (int) attributes.get("gid");
    mode = (int) attributes.get("mode") & 0777;
    aclKnown = Libc.unavailableReason().isEmpty();
    nfs4Acl = acl(file, NFS4);
    posixAcl = acl(file, POSIX);
  }

  /** Follows symbolic links. Empty unless the path leads to a regular file. */
  static Optional<FileAccess> of(Path path) throws IOException {
    try {
      return Files.isRegularFile(path)
          ? Optional.of(new FileAccess(path.toRealPath()))
          : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private byte[] acl(Path file, byte[] name) throws IOException {
    return aclKnown ? Libc.attribute(file, name).orElse(ABSENT) : ABSENT;
  }

  /**
   * @param file a new file that only its owner can access
   * @return the reason, if the mode had to be narrowed
   */
  Optional<String> applyTo(Path file) throws IOException {
    boolean sameGroup = trySet(file, "unix:gid", gid);
    boolean sameOwner = trySet(file, "unix:uid", uid);
    if (!aclKnown && Libc.IS_LINUX) {
      return narrow(
          file,
          mode & 0700,
          "its ACL cannot be read without the JNA library. Set -Djna.tmpdir=DIRECTORY, which must"
              + " be writable and allow execution");
    }
    byte[] inheritedNfs4 = acl(file, NFS4);
    // The target may be a link to another file system, where the ACL has no meaning.
    if (nfs4Acl.length > 0 && inheritedNfs4.length > 0) {
      byte[] wanted = sameGroup ? nfs4Acl : AclRewriter.nfs4ForOtherGroup(nfs4Acl, gid);
      if (!Arrays.equals(wanted, inheritedNfs4)) {
        setAcl(file, NFS4, wanted);
      }
    } else if (posixAcl.length > 0) {
      byte[] wanted = sameGroup ? posixAcl : AclRewriter.posixForOtherGroup(posixAcl, gid);
      setAcl(file, POSIX, sameOwner ? wanted : AclRewriter.posixForOtherOwner(wanted, uid));
    } else if (nfs4Acl.length > 0) {
      return narrow(file, mode & 0700, "it was a link to a file with an NFSv4 ACL");
    } else {
      if (acl(file, POSIX).length > 0) {
        Libc.removeAttribute(file, POSIX);
      }
      // Each user can move between the group and the others, so both get what both had.
      int shared = mode >> 3 & mode & 7;
      return narrow(
          file,
          sameGroup ? mode : mode & 0700 | shared << 3 | shared,
          "you may not give the new file the old one's group, " + gid);
    }
    return Optional.empty();
  }

  private Optional<String> narrow(Path file, int narrowed, String reason) throws IOException {
    // Some file systems show one mode for all files, and refuse chmod.
    if ((get(file, "unix:mode") & 0777) != narrowed) {
      Files.setAttribute(file, "unix:mode", narrowed, LinkOption.NOFOLLOW_LINKS);
    }
    return narrowed == mode ? Optional.empty() : Optional.of(reason);
  }

  /** Also sets the mode. */
  private static void setAcl(Path file, byte[] name, byte[] value) throws IOException {
    try {
      Libc.setAttribute(file, name, value);
    } catch (FileSystemException e) {
      throw new IOException(
          "the new file cannot get the old one's ACL ("
              + (e.getReason() == null ? "permission denied" : e.getReason())
              + "); to drop that ACL, remove the old file first",
          e);
    }
  }

  private static boolean trySet(Path file, String attribute, int value) throws IOException {
    if (get(file, attribute) != value) {
      try {
        Files.setAttribute(file, attribute, value, LinkOption.NOFOLLOW_LINKS);
      } catch (FileSystemException refused) {
        return false;
      }
    }
    // Some file systems ignore the change instead of refusing it.
    return get(file, attribute) == value;
  }

  private static int get(Path file, String attribute) throws IOException {
    return (int) Files.getAttribute(file, attribute, LinkOption.NOFOLLOW_LINKS);
  }
}
