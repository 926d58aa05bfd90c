package io.cadastre.server.transaction.access;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.AclEntry;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.cache.InodeAccess;

/** Checks modes and ACLs, as POSIX.1e and HDFS do. Stateless. */
public final class Permissions {
  public static final int READ = 4;
  public static final int WRITE = 2;
  public static final int EXECUTE = 1;

  private static final int STICKY = 01000;

  private Permissions() {}

  /** Whether the caller has all the wanted bits. */
  public static boolean allows(Caller caller, InodeAccess inode, int wanted) {
    if (caller.superuser()) {
      return true;
    }
    int bits;
    if (caller.user().equals(inode.owner())) {
      bits = inode.mode() >> 6;
    } else if (inode.acl().controlsAccess()) {
      return aclAllows(caller, inode, wanted);
    } else if (caller.groups().contains(inode.group())) {
      bits = inode.mode() >> 3;
    } else {
      bits = inode.mode();
    }
    return (bits & wanted) == wanted;
  }

  /**
   * The first class that matches decides: a named user, then the groups, then others. One group
   * entry must hold all wanted bits. With an empty mask, Linux ignores the named entries and grants
   * the rights of others; this follows HDFS, which grants nothing.
   */
  private static boolean aclAllows(Caller caller, InodeAccess inode, int wanted) {
    if (inode.acl().unreadableReason().isPresent()) {
      return false;
    }
    int mask = inode.mode() >> 3;
    boolean inGroup = false;
    for (AclEntry entry : inode.acl().access()) {
      boolean grants = (entry.permissions() & mask & wanted) == wanted;
      if (entry.tag() == AclEntry.Tag.USER) {
        if (entry.name().equals(caller.user())) {
          return grants;
        }
      } else if (caller.groups().contains(entry.name().isEmpty() ? inode.group() : entry.name())) {
        if (grants) {
          return true;
        }
        inGroup = true;
      }
    }
    return !inGroup && (inode.mode() & wanted) == wanted;
  }

  /**
   * Refuses a caller who lacks some of the wanted bits.
   *
   * @throws MetadataException PERMISSION_DENIED, naming the inode, its owner and mode, and what was
   *     wanted
   */
  public static void check(Caller caller, NamespacePath path, InodeAccess inode, int wanted) {
    if (!allows(caller, inode, wanted)) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED, "Permission denied: " + path + aclNote(caller, inode))
          .with("user", caller.user())
          .with("wanted", AclEntry.symbols(wanted))
          .with("owner", inode.owner())
          .with("group", inode.group())
          .with("mode", Integer.toOctalString(inode.mode()));
    }
  }

  /**
   * Refuses a caller who is neither the owner nor a superuser.
   *
   * @throws MetadataException PERMISSION_DENIED
   */
  public static void checkOwner(Caller caller, NamespacePath path, InodeAccess inode) {
    if (!caller.superuser() && !caller.user().equals(inode.owner())) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: only the owner may do this to " + path)
          .with("user", caller.user())
          .with("owner", inode.owner());
    }
  }

  /**
   * Refuses everybody but a superuser.
   *
   * @throws MetadataException PERMISSION_DENIED
   */
  public static void checkSuperuser(Caller caller, String what) {
    if (!caller.superuser()) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED, "Permission denied: only a superuser may " + what)
          .with("user", caller.user());
    }
  }

  /** Whether a directory's sticky bit limits this caller to removing the caller's own entries. */
  public static boolean isSticky(Caller caller, InodeAccess directory) {
    return (directory.mode() & STICKY) != 0
        && !caller.superuser()
        && !caller.user().equals(directory.owner());
  }

  /** In a sticky directory only the owner of the entry or of the directory may remove it. */
  public static void checkSticky(
      Caller caller, NamespacePath path, InodeAccess directory, InodeAccess entry) {
    if (isSticky(caller, directory) && !caller.user().equals(entry.owner())) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: the directory is sticky and another user owns " + path)
          .with("user", caller.user())
          .with("owner", entry.owner());
    }
  }

  /** Explains a refusal that the mode does not. */
  private static String aclNote(Caller caller, InodeAccess inode) {
    if (!inode.acl().controlsAccess() || caller.user().equals(inode.owner())) {
      return "";
    }
    return inode
        .acl()
        .unreadableReason()
        .map(reason -> ". Only its owner has access, because its ACL cannot be read: " + reason)
        .orElse(". It has an ACL, which `cadastre fs getfacl` shows");
  }

  /** Whether the caller may change the inode's mode, and so can get any access to it. */
  public static boolean owns(Caller caller, InodeAccess inode) {
    return caller.superuser() || caller.user().equals(inode.owner());
  }

  /**
   * Refuses a call that would make a bucket's entry lose its permissions while its bytes stay,
   * unless those bytes are open to the caller anyway.
   *
   * @param action what the call does, for the message
   * @throws MetadataException PERMISSION_DENIED
   */
  public static void checkMayOpen(
      Caller caller, NamespacePath path, InodeAccess inode, String action) {
    if (!owns(caller, inode) && !allows(caller, inode, READ)) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: user "
                  + caller.user()
                  + " may not read "
                  + path
                  + ", which would lose its owner and mode by "
                  + action)
          .with("path", path);
    }
  }
}
